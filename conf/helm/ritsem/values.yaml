# The guide to this chart is docs/guides/install/kubernetes.md.

image:
  # Required: where you pushed the image, without a tag.
  repository: ""
  # Defaults to the chart's appVersion.
  tag: ""
  # For example [{name: registry-credentials}].
  pullSecrets: []

# The number of nodes. Pod N is node N + 1. Remove a node from the cluster before you lower this number.
replicas: 3
# How many of the first nodes form the metadata quorum. Do not change it after the first installation.
voters: 3

# Node settings, by Kafka's names. Changing them restarts the nodes one at a time.
config:
  default.replication.factor: 3
  min.insync.replicas: 2

# Required: the Secret with the files of "ritsem secure init". It enables TLS and authentication.
tlsSecret: ""
# Allows installing without tlsSecret, for a trial. Any pod can then read and change everything.
insecure: false

# Allows several nodes on one Kubernetes host, for a trial. Losing that host can then lose all replicas of a partition.
allowSharedHosts: false
# The pods are spread evenly over the zones. With true, a pod remains Pending rather than joining a zone that has more.
requireZones: false

# Access for clients outside Kubernetes, with one Service for each pod.
external:
  # LoadBalancer or NodePort. Empty for no access.
  type: ""
  # The name under which clients reach a pod. {N} stands for the pod's number, as in kafka-{N}.example.com.
  host: ""
  # Pod N has this port plus N.
  firstPort: 30094
  # The address ranges that may connect, such as [10.0.0.0/8]. Empty for everyone, which includes all pods.
  sourceRanges: []
  # For the Services; {N} is replaced here too.
  annotations: {}

networkPolicy:
  enabled: true
  # Who may use Kafka's protocol, as the "from" of an ingress rule. Empty for everyone.
  clients: []
  # The same for the console, the metrics and the HTTP APIs.
  httpClients: []

# Resources for the Prometheus operator.
monitoring:
  enabled: false
  # Required with tlsSecret: a Secret with the keys username and password.
  secret: ""
  # The text of the alerting rules. Set it with --set-file monitoring.alerts=conf/monitoring/alerts.yml.
  alerts: ""
  # Those by which your Prometheus selects its resources.
  labels: {}

heap: -Xms256m -Xmx1g
# More environment variables. Use KAFKA_* variables with secretKeyRef for settings that are passwords.
env: []

# The memory beyond the heap serves as network buffers and page cache. The limit covers the most that clients can make
# a node with this heap allocate.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 5Gi}

storage:
  size: 100Gi
  # Defaults to the cluster's default storage class.
  className: ""

# With OnDelete, you restart the pods yourself.
updateStrategy: RollingUpdate
# How long a pod that is deleted, evicted or updated keeps its node running while "ritsem can-restart" says no.
restartWaitSeconds: 3600
# How long a node may take to find the other nodes and recover its logs, before Kubernetes restarts it.
startupSeconds: 21600

podAnnotations: {}
nodeSelector: {}
tolerations: []

# A continuous backup, in a pod of its own. See docs/guides/operate/backup-and-restore.md.
backup:
  # s3://BUCKET/PREFIX, or /backup with claimName. Empty for no backup.
  to: ""
  # Restores from that location with a Job, instead of backing up to it.
  restore: false
  # For that, in place of options; for example [--at, "2027-01-08T14:00Z", --set, retention.ms=-1].
  restoreOptions: []
  # An existing PersistentVolumeClaim, which is mounted at /backup.
  claimName: ""
  # Required with tlsSecret: a Secret with client.properties and the files that it names, mounted at /etc/ritsem/backup.
  secret: ""
  # More options, for example [--keep, 30d, --storage-config, /etc/ritsem/backup/storage.properties].
  options: []
  # For example AWS_REGION, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY with secretKeyRef.
  env: []
  # For an IAM role.
  serviceAccountName: ""
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}
