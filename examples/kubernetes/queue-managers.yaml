# Three queue managers of the MQ Operator in cluster C1, for a test. QM1 and QM2 are full repositories, and QM2 has Native HA.
# Read IBM's licence. Then fill in `license` and `version` of each, as your Operator requires.
# Outside OpenShift, also set web.route.enabled to false. Without the Prometheus Operator, do the same with
# queueManager.metrics.serviceMonitor.enabled.
# The lines marked "situationd" are all that a queue manager of your own needs. Add a channel for your applications.
apiVersion: v1
kind: ConfigMap
metadata:
  name: cluster-c1
data:
  # situationd: the user sitd exists in no directory.
  users.ini: |
    Service:
      Name=AuthorizationService
      EntryPoints=14
      SecurityPolicy=UserExternal
  # MQSC runs at each start, so the queue has the attributes that protect sets.
  queues.mqsc: |
    DEFINE QLOCAL(APP.ORDERS) CLUSTER(C1) DEFPSIST(YES) CLWLPRTY(5) MONQ(MEDIUM) DEFBIND(NOTFIXED) CLWLUSEQ(ANY) REPLACE
  qm1.mqsc: |
    ALTER QMGR REPOS(C1)
    DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('qm1-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
    DEFINE CHANNEL(C1.QM2) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('qm2-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
  qm2.mqsc: |
    ALTER QMGR REPOS(C1)
    DEFINE CHANNEL(C1.QM2) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('qm2-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
    DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('qm1-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
  qm3.mqsc: |
    DEFINE CHANNEL(C1.QM3) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('qm3-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
    DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('qm1-ibm-mq(1414)') SSLCIPH(ANY_TLS12_OR_HIGHER) SSLPEER('CN=qm*') REPLACE
---
apiVersion: mq.ibm.com/v1beta1
kind: QueueManager
metadata:
  name: qm1
spec:
  license: {accept: false, license: LICENCE-ID, use: NonProduction}
  version: VERSION
  web: {enabled: false}
  queueManager:
    name: QM1
    availability: {type: SingleInstance}
    storage: {queueManager: {type: persistent-claim}}
    route: {enabled: false}
    ini:
      - configMap: {name: cluster-c1, items: [users.ini]}                  # situationd
    mqsc:
      - configMap: {name: cluster-c1, items: [qm1.mqsc, queues.mqsc]}
      - configMap: {name: mqsc-situationd-qm1, items: [situationd.mqsc]}   # situationd
  pki:
    keys:
      - {name: default, secret: {secretName: qm1-tls, items: [tls.key, tls.crt]}}
    trust:
      - {name: situationd, secret: {secretName: ca-situationd, items: [ca.crt]}}   # situationd
---
apiVersion: mq.ibm.com/v1beta1
kind: QueueManager
metadata:
  name: qm2
spec:
  license: {accept: false, license: LICENCE-ID, use: NonProduction}
  version: VERSION
  web: {enabled: false}
  queueManager:
    name: QM2
    availability: {type: NativeHA}
    storage: {queueManager: {type: persistent-claim}}
    route: {enabled: false}
    ini:
      - configMap: {name: cluster-c1, items: [users.ini]}                  # situationd
    mqsc:
      - configMap: {name: cluster-c1, items: [qm2.mqsc, queues.mqsc]}
      - configMap: {name: mqsc-situationd-qm2, items: [situationd.mqsc]}   # situationd
  pki:
    keys:
      - {name: default, secret: {secretName: qm2-tls, items: [tls.key, tls.crt]}}
    trust:
      - {name: situationd, secret: {secretName: ca-situationd, items: [ca.crt]}}   # situationd
---
apiVersion: mq.ibm.com/v1beta1
kind: QueueManager
metadata:
  name: qm3
spec:
  license: {accept: false, license: LICENCE-ID, use: NonProduction}
  version: VERSION
  web: {enabled: false}
  queueManager:
    name: QM3
    availability: {type: SingleInstance}
    storage: {queueManager: {type: persistent-claim}}
    route: {enabled: false}
    ini:
      - configMap: {name: cluster-c1, items: [users.ini]}                  # situationd
    mqsc:
      - configMap: {name: cluster-c1, items: [qm3.mqsc, queues.mqsc]}
      - configMap: {name: mqsc-situationd-qm3, items: [situationd.mqsc]}   # situationd
  pki:
    keys:
      - {name: default, secret: {secretName: qm3-tls, items: [tls.key, tls.crt]}}
    trust:
      - {name: situationd, secret: {secretName: ca-situationd, items: [ca.crt]}}   # situationd
