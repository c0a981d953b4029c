# Stands for your own StatefulSet.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: qm1
spec:
  serviceName: qm1
  selector:
    matchLabels: {app: qm1}
  template:
    metadata:
      labels: {app: qm1}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: qmgr
          image: icr.io/ibm-messaging/mq:9.4.0.0-r1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          env:
            - {name: LICENSE, value: accept}
            - {name: MQ_QMGR_NAME, value: QM1}
          volumeMounts:
            - {name: data, mountPath: /mnt/mqm}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
