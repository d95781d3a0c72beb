# docs/operating/kubernetes.md explains how to install, upgrade, scale and restore.

image:
  # No image is published yet: build deploy/docker/Dockerfile, and push it to your registry.
  repository: localhost/holdfast
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The nodes that store the log and elect the leader.
voters:
  # 1, 3, 5, 7 or 9. Three survive the loss of one, five the loss of two.
  replicas: 3
  storage:
    size: 50Gi
    # Default: the default class of the Kubernetes cluster.
    className: ""
  # How long a voter that is to stop keeps running, if the others would have no quorum without it.
  stopWaitSeconds: 120
  # Lets `helm upgrade` go ahead although restarting a voter would leave no quorum.
  allowQuorumLoss: false
  resources:
    requests: {cpu: 250m, memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Nodes that serve reads and forward writes. They do not vote, and keep their data only while their pod lives.
learners:
  replicas: 0
  # Replaces `replicas`. It needs the metrics server.
  autoscaling:
    enabled: false
    minReplicas: 1
    maxReplicas: 6
    targetCPUUtilizationPercentage: 70
  resources:
    requests: {cpu: 250m, memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# With false, a voter's id is its pod's number, nobody replaces a lost voter, and there are no
# learners. The release e0886f9d needs that.
autopilot: true
# Newer formats and rules wait for `holdfast admin version switch`.
holdVersions: false
# How long a stopping node keeps serving, so that the Service and the ingress can drop it first.
drainSeconds: 5

# A Secret with cluster-id, signing.key, deployment.key, operator.token, ca.crt, tls.crt and tls.key.
# Without it, the chart generates one at the first install, and never changes or deletes its keys.
# Tools that only render the chart, such as Argo CD, need it: they would generate new keys every time.
existingSecret: ""
# A Secret from which to take ca.crt, tls.crt and tls.key instead, such as one of cert-manager.
existingTlsSecret: ""
# 32 hexadecimal digits that replace the Secret's cluster-id. Set it only for a restore.
clusterId: ""

backup:
  # s3://bucket/prefix, with credentials from extraEnvFrom or from the service account; or a folder
  # of existingClaim, as file:///var/backups/holdfast/FOLDER. Without it, there is no backup.
  to: ""
  # A claim that all pods can mount (ReadWriteMany). It appears at /var/backups/holdfast.
  existingClaim: ""

restore:
  # The backup from which an empty cluster starts. It needs a new clusterId and a new backup.to.
  # Unset it when the cluster runs.
  from: ""

# The copy in PostgreSQL: docs/operating/mirror.md.
mirror:
  # A Secret with the database's URL. Without it, there is no mirror.
  existingSecret: ""
  key: url

# The text of a configuration file for all nodes: docs/reference/configuration.md. The chart's variables override it.
config: ""
# More variables, for example from a Secret with AWS_ACCESS_KEY_ID or HOLDFAST_MAIL_PASSWORD.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

service:
  type: ClusterIP
  port: 80
  annotations: {}

ingress:
  enabled: false
  className: ""
  host: ""
  # The Secret with the host's certificate.
  tlsSecret: ""
  annotations: {}

# A ServiceMonitor and the alert rules, for the Prometheus Operator.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects both.
  labels: {}
  # The names of alerts to leave out.
  omitAlerts: []

serviceAccount:
  annotations: {}
podAnnotations: {}
podLabels: {}

# These two are part of the voters' addresses, which cannot change after the install.
fullnameOverride: ""
clusterDomain: cluster.local
