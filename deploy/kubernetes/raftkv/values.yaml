# Whether this release runs nodes of its own. All values but those of the operator describe these nodes. To install
# only the operator, set this to false and operator.enabled to true.
cluster:
  enabled: true

# The number of nodes. Three nodes tolerate the loss of one, and five nodes the loss of two. Before you reduce the
# number, remove the nodes from the cluster with POST /cluster/remove.
replicas: 3

# The number of nodes that create the cluster, unless replicas is lower. Never change it after the first installation:
# further nodes join the cluster.
initialReplicas: 3

# With OnDelete, an upgrade replaces no pod: each gets the new values when you delete it.
updateStrategy: RollingUpdate

# Whether the pods leave their user to the platform, as OpenShift demands. Otherwise they run as user 10001.
openshift: false

image:
  repository: raftkv
  tag: ""            # if empty, the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []

# The memory limit should be 3.5 times the size of the keys and the values below 1 KiB, plus 110Mi. The heap takes 60 %
# of the limit, and these may take half of the heap. Request as much as the limit, because Kubernetes first evicts pods
# that use more than they requested.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}

storage:
  # A new store may take a quarter of this size, at most 20Gi. storage.disk_quota_bytes in config sets another quota.
  size: 8Gi
  storageClass: ""   # the cluster's default
  # With Retain, all data are still there after the nodes were scaled to 0 for a while. If a node was removed from the
  # cluster, delete its claim, data-NAME-N, before a node with the same number starts again.
  whenScaled: Retain
  whenDeleted: Retain

# If true, the pods run no server. Tools such as raftkv recover can then work on the data at /data: see
# docs/operations.md.
maintenance: false

# Settings of the server, with the names from docs/configuration.md, such as performance.write_timeout.
config:
  # Clients of etcd use this port. An empty address closes it.
  etcd.addr: ":2379"
  observability.log_format: json
  # These two allow a restore to any moment: see docs/continuous-backup.md.
  # backup.to: s3://backups/prod
  # backup.continuous: true

# More environment variables of the container, in the format of Kubernetes. They can take settings from your secrets.
extraEnv: []

# For backups in S3 (backup.to above): the name of your secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave
# it empty if the pods have a role that may write to the bucket. AWS KMS uses these credentials, too. To leave KMS to
# the pods' role, name the entries RAFTKV_BACKUP__S3_ACCESS_KEY_ID and RAFTKV_BACKUP__S3_SECRET_ACCESS_KEY instead.
backup:
  existingSecret: ""

auth:
  # Whether clients need credentials. If unset, a new installation gets access control, and a running one stays as it
  # is. You must set it with existingSecret, and where Helm cannot see the cluster, as with helm template or Argo CD.
  enabled: null
  # The name of your secret with the keys jwt_secret, admin_password, cluster_token and, optionally, admin_key. If
  # empty, the chart generates the secret NAME-credentials, which stays when the release is uninstalled.
  existingSecret: ""
  # Whether requests without credentials are still served. Set this with enabled on a running release, and remove it
  # once all clients send credentials.
  allowAnonymous: false

tls:
  # Whether all ports accept only TLS. If unset, they do not, and the chart refuses existingSecret. With access control,
  # the links between the nodes are encrypted in any case.
  enabled: null
  # The name of your secret with tls.crt, tls.key and ca.crt, for example from cert-manager. The certificate must be
  # valid for the nodes, *.NAME-peers.NAMESPACE.svc, and for the clients' address, NAME.NAMESPACE.svc.
  existingSecret: ""
  # Whether clients must also show certificates. This needs enabled: true.
  clientCertificates: false
  # Whether all ports, that of the nodes too, also accept plain connections. Set this with enabled on a running
  # release, and remove it once all pods and clients have moved.
  allowPlain: false

encryption:
  # Whether the data on the volumes are encrypted. If unset, they are as soon as existingSecret is set. To switch
  # encryption off, set this to false and keep the secret: the nodes need it to decrypt their data.
  enabled: null
  # The name of your secret whose entry keys is the key file.
  existingSecret: ""

service:
  type: ClusterIP
  annotations: {}

# With required, no two nodes run on the same machine. With preferred, they may if there are too few machines, for
# trials.
antiAffinity: required

nodeSelector: {}
tolerations: []
priorityClassName: ""
# The name of your service account, for example one with an AWS role for backups. If empty, the namespace's default.
serviceAccountName: ""
# With vault.hashicorp.com/agent-inject, Vault Agent gets a token of the service account: see docs/encryption.md.
podAnnotations: {}

networkPolicy:
  # Lets only the nodes connect to the Raft ports, and only these clients to the other ports.
  enabled: true
  # all, namespace for the pods of the release's namespace, or a list as in the field from of a NetworkPolicy. If unset,
  # a running release keeps its clients. A new one admits all with access control, and its namespace without.
  clients: null

# Creates a ServiceMonitor for the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # The name of your secret with the key api_key: an API key with the role read. Prometheus needs it with
  # observability.metrics_auth, and while some user has a root.
  existingSecret: ""

# The operator, which runs the clusters that RaftKVCluster resources describe. It leaves this release's nodes alone.
operator:
  enabled: false
  # The namespaces that the operator watches. It has rights only there. If empty, all namespaces.
  namespaces: []
  # Whether this release installs the custom resource definitions. Only one release in a Kubernetes cluster can do so.
  # The definitions stay when the release is uninstalled.
  definitions: true
  # One pod works at a time. A second one takes over if the first one fails.
  replicas: 1
  image:
    repository: raftkv-operator
    tag: ""          # if empty, the chart's appVersion
    pullPolicy: IfNotPresent
    pullSecrets: []
  resources:
    requests: {cpu: 50m, memory: 384Mi}
    limits: {memory: 384Mi}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
