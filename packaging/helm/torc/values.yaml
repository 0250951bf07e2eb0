# The manual is docs/getting-started/containers.md.

# Pods, at least 3.
replicaCount: 3
fullnameOverride: ""
clusterDomain: cluster.local

image:
  # Where you pushed the image that the Dockerfile builds.
  repository: torc
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Flags of torc-node without the dash (docs/reference/command-line.md), such as `maxmemory: 4gb` or `sentinel-name: mymaster=1`.
# A new ring refuses CLUSTER. For Redis Cluster clients, set `cluster-commands: "yes"`, with the quotes.
settings: {}

auth:
  # A Secret with the keys ring-secret and password, and sentinel-password if sentinel.auth is on. Default: a generated one.
  existingSecret: ""

sentinel:
  # Whether the Sentinel port asks for a password. It gives no access to keys.
  auth: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. It turns on TLS for clients; nodes always encrypt their own traffic.
  existingSecret: ""
  # Refuse clients without TLS, on both ports.
  only: false

# Kubernetes does not let an upgrade change these.
persistence:
  size: 10Gi
  # Default: the cluster's.
  storageClass: ""

# Keys may take half of the memory limit, unless settings.memory is given. The rest are on disk only.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# required or preferred.
spread:
  nodes: required
  zones: preferred

upgrade:
  # Refuse an upgrade while a node is down or keys are moving. Turn it off for an upgrade that is the remedy.
  requireSettled: true
  # How long the hook waits for the ring to settle.
  settleSeconds: 120
  # For a release with another peer protocol: the upgrade restarts no pod, and you then delete all of them together.
  # Turn it off again afterwards, which restarts nothing.
  atOnce: false

shutdown:
  # How long a deleted pod keeps running while another node is down or catching up.
  holdSeconds: 600
  # How long it then serves on, so that Services stop sending it new connections first.
  drainSeconds: 5
  # How long a node may take to move its keys to the others in a scale-down.
  leaveSeconds: 3600
  # How long after SIGTERM a node that hangs is killed.
  stopSeconds: 60

rbac:
  # Lets the pods read their StatefulSet's size. Without that, only `helm upgrade` and `helm rollback` scale down safely.
  create: true

podDisruptionBudget:
  enabled: true

serviceMonitor:
  enabled: false
  # A Secret with the username and password of a user that may run INFO (docs/reference/metrics.md).
  existingSecret: ""
  interval: 30s
  labels: {}

# `torc archive`, which lets you restore any second. It runs if there is a destination.
archive:
  # s3://bucket/prefix, or a folder under /archive on existingClaim.
  destination: ""
  existingClaim: ""
  # Such as [-keep, 7d, -skip, "1"].
  flags: []
  # A Secret with the variables for S3, and one with the encryption key under "key".
  envSecret: ""
  keySecret: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}

# The sidecar for application pods.
gateway:
  port: 6379
  resources:
    requests: {cpu: 50m, memory: 64Mi}

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""

podSecurityContext:
  fsGroup: 8081
  fsGroupChangePolicy: OnRootMismatch
securityContext:
  runAsNonRoot: true
  runAsUser: 8081
  runAsGroup: 8081
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
