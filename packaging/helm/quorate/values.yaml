# Required: the image that tools/package built, in a registry of yours. Give
# either its whole name, or {repository: NAME, tag: TAG, pullPolicy: POLICY},
# where the tag defaults to the chart's appVersion.
image:
imagePullSecrets: []

# The number of members. All of them vote. Three survive the loss of one, and
# five the loss of two. Zero stops the ensemble and keeps its data.
replicas: 3
# Whether members may share a node, whose loss then takes several votes.
shareNodes: false

storage:
  size: 10Gi
  className: ""

# Flags of coordd without their dashes, such as log-format: json.
flags: {}
# A Secret to mount at /secrets, for flags such as zookeeper-sasl-users.
filesSecret: ""

# Membership limits. The members keep them at these values, without a restart.
# They promote learners themselves, so auto_promote has no effect.
limits:
  # The member of a lost volume is replaced after this time.
  dead_ms: 30s

# Choose TLS when you install. Both Secrets have tls.crt, tls.key and ca.crt.
tls:
  # The members' certificate. It must name *.NAME-members.NAMESPACE.svc.
  memberSecret: ""
  # The certificate of the agents and backups, with a common name like
  # operator:chart.
  operatorSecret: ""

# A new ensemble starts from the saved snapshot at this path in the first pod,
# and waits until it is there. It has no effect once the ensemble is founded.
fromSnapshot: ""

# Saves snapshots on a schedule, such as "0 * * * *".
backup:
  schedule: ""
  # An existing PersistentVolumeClaim for the files.
  claim: ""
  # How many of the newest files to keep.
  keep: 24

# How long a pod that is told to stop waits until the others can do without it.
stopWaitSeconds: 300

# The Service for clients.
service:
  type: ClusterIP
  annotations: {}
  # Whether it also has port 7400, which serves gRPC clients and operators.
  grpc: false

# Lets only the release's own pods reach port 7400, where a caller without TLS
# can copy all data, and only its namespace reach the clients' ports. Metrics and
# probes stay open. Policies add up, so disable it if one of yours is stricter.
networkPolicy:
  # The default is true without TLS, unless the Service has port 7400 and
  # grpcFrom is empty.
  enabled:
  # Who else may reach port 7400, such as {podSelector: {matchLabels: {app: a}}}.
  grpcFrom: []
  # Who else may reach the clients' ports, such as {namespaceSelector: {}} for
  # all pods, or {ipBlock: {cidr: 10.0.0.0/8}} for clients outside the cluster,
  # which must cover the nodes too. While this is empty, a Service of the type
  # LoadBalancer or NodePort opens those ports to every source.
  clientsFrom: []

# A ServiceMonitor and the alert rules, for the Prometheus operator.
monitoring:
  enabled: false
  labels: {}
  # With TLS, this must name the CA and a certificate like monitor:prometheus.
  tlsConfig: {}

# The objects are named after the release, or RELEASE-quorate in a dependency.
# Choose when you install, because another name is another ensemble.
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}
priorityClassName: ""
# Further volumes, which every container of a member's pod mounts.
extraVolumes: []
extraVolumeMounts: []

resources:
  requests: {cpu: 250m, memory: 256Mi}
# For the other containers. A restore or rescue loads the whole tree.
agentResources:
  requests: {cpu: 10m, memory: 64Mi}
nodeSelector: {}
tolerations: []
affinity: {}
# Set this to null where the platform chooses the user, as OpenShift does.
user: 65532
