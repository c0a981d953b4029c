# The part that situationd needs in the pod of a queue manager.
# Prefer ../deployment.yaml: docs/kubernetes.md explains the risks of a sidecar.
# The queue manager needs the channel and the authorities of ../sidecar.yaml (qm1-situationd).
# Journal and state are kept in a folder of the queue manager's own volume, here called data.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: any
spec:
  template:
    metadata:
      annotations: {kubectl.kubernetes.io/default-container: qmgr}
    spec:
      initContainers:
        # IBM's client library comes from the image of the queue manager, with GSKit for TLS and the
        # code page tables in samp. After a restart of the node, the read-only files are there already.
        # A copy that fails must not stop the pod: the daemon then reports the missing library.
        - name: mq-library
          image: icr.io/ibm-messaging/mq:9.4.0.0-r1
          command: ["/bin/sh", "-c", "chmod -Rf u+w /library/*; cd /opt/mqm && cp -Rf lib* gskit* msg licenses samp /library/ || true"]
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: mq-library, mountPath: /library}
      containers:
        # An ordinary container: a native sidecar that cannot start would keep the queue manager from starting.
        # If the daemon cannot start, the shell tries again, since a container that ends makes the pod unready.
        - name: situationd
          image: situationd-ibm-mq:latest
          command:
            - /bin/sh
            - -c
            - trap 'kill $!; wait; exit' TERM; until situationd run --config $0 & wait $!; do sleep 10; done
            - /etc/situationd/situationd.yaml
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          livenessProbe:
            exec: {command: [/bin/sh, -c, "situationd healthcheck || ! situationd check $0", /etc/situationd/situationd.yaml]}
            initialDelaySeconds: 30
            periodSeconds: 30
            timeoutSeconds: 20
          env:
            - {name: GOMEMLIMIT, value: 256MiB} # half of the limit, which the helpers and probes share
          resources:
            requests: {cpu: 20m, memory: 64Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: situationd-config, mountPath: /etc/situationd, readOnly: true}
            - {name: data, mountPath: /var/lib/situationd, subPath: situationd}
            - {name: mq-library, mountPath: /opt/mqm, readOnly: true}
            - {name: situationd-tmp, mountPath: /tmp}
      volumes:
        - {name: situationd-tmp, emptyDir: {sizeLimit: 64Mi}}
        - {name: mq-library, emptyDir: {}}
        - {name: situationd-config, configMap: {name: situationd}}
