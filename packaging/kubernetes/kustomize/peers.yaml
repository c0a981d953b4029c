# Gives the sidecar of QM1 the files of `situationd init --clients`, and so its peers, certificates and logins.
# List it in kustomization.yaml, or copy its volume into ../sidecar.yaml. The next kubectl apply would undo a kubectl patch.
# docs/kubernetes.md has the steps.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: qm1
spec:
  template:
    spec:
      volumes:
        - name: situationd-config
          configMap: null
          projected:
            defaultMode: 0440
            # Optional, so that the queue manager also starts without the daemon's files.
            sources:
              - configMap: {name: situationd-qm1, optional: true}
              - secret: {name: situationd-qm1, optional: true}
              - secret: {name: situationd-qm1.config, optional: true}
              - secret: {name: situationd.extra, optional: true}
