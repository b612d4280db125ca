# Nodes. Pod N is node N + 1. Drain and remove the last nodes before you lower this.
replicas: 3

# How many of the first pods are seeds. A new cluster waits for all of them. Leave it at 3 when you
# scale; lower it only for a cluster of fewer nodes.
seeds: 3

# RollingUpdate restarts the pods one at a time, and waits while partitions lack a replica. OnDelete
# restarts none: a pod changes when you evict or delete it.
updateStrategy: RollingUpdate

# A deleted pod keeps serving while another one is down, but for no longer than this, less 30 s for its
# own stop. Keep it well below the terminationGracePeriod of a Karpenter NodePool. With 30, pods never
# wait, and an update does not pause between them. The default is 900, but an upgrade keeps the 30 of
# an installation that has it, such as one of 0.3.0.
# terminationGracePeriodSeconds: 900

image:
  # Build it with docker/build and push it to a registry that the cluster can reach.
  repository: floe
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Replaces the name of the objects, which is the release's name or RELEASE-floe.
fullnameOverride: ""

clusterDomain: cluster.local

# More settings, in HOCON. They override the chart's own.
config: ""

# Options of the JVM. Memory beyond the heap goes to buffers, /dev/shm and the page cache.
javaOptions: -Xmx1g

# More environment variables, as in a container's specification.
extraEnv: []

resources:
  requests:
    cpu: "1"
    memory: 3Gi
  limits:
    memory: 3Gi

persistence:
  # How many volumes each node spreads its segments over. To change it later, see the guide.
  volumes: 1
  # Of each volume. To raise it later, see the guide.
  size: 100Gi
  # Empty: the cluster's default.
  storageClass: ""
  # A further volume for the journal, so that the others take each byte once. Empty size: none.
  journal:
    size: ""
    # Empty: the class of the other volumes.
    storageClass: ""

# /dev/shm holds the replication buffers. Only the part in use counts as the pod's memory.
sharedMemory:
  # Raise it together with floe.replication.term-length.
  perNodeMiB: 55
  # It has room for this many nodes, or for `replicas` if that is more. Scaling within this number
  # restarts no pod. Raise it first, in an upgrade of its own, to scale beyond it.
  nodes: 8

security:
  # A Secret made from the output of `floe security init --kubernetes`. It switches on TLS, logins and
  # ACLs on every port, and encrypts the traffic between nodes. Empty: no security.
  secret: ""
  # With `secret`: a Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The client
  # listeners present its certificate instead, and reload it when it is renewed.
  tlsSecret: ""

# For a cluster without security.secret, which has a key of its own.
replication:
  # A Secret whose entry "key" has at least 16 random bytes. Empty: replication is not authenticated.
  keySecret: ""
  # With a key: aes-gcm, or hmac-sha256 without encryption.
  authentication: aes-gcm

# Tiered storage and restore points. Its other settings go into `config`.
tiering:
  # s3://BUCKET[/PREFIX]. Empty: off.
  url: ""
  region: ""
  # Empty: AWS.
  endpoint: ""
  pathStyle: false
  # A Secret whose entry "credentials" has the format of ~/.aws/credentials. Empty: the keys in
  # extraEnv, or else the role of the service account, or else the role of the machine.
  credentialsSecret: ""
  # For topics with floe.transit=store, which also need rackLabel: floe.tiering.transit.linger,
  # put-timeout and buffer-bytes. Empty: the node's default.
  transit:
    linger: ""
    putTimeout: ""
    bufferBytes: ""

# A Job that runs `floe cluster restore` on the volume of pod 0. It needs replicas=0 and tiering.url.
restore:
  enabled: false
  # Without --accept-loss it only reports what would be kept and lost.
  args: []

# Iceberg tables of topics.
tables:
  # s3://BUCKET[/PREFIX], which must not overlap tiering.url. Empty: off.
  url: ""
  # These four mean the same as in `tiering`, and are not inherited from there.
  region: ""
  endpoint: ""
  pathStyle: false
  credentialsSecret: ""
  # A Secret whose entries, such as polaris.properties, are the profiles of external REST catalogs. It is
  # mounted at /etc/floe-catalogs.
  profilesSecret: ""
  # How many tables a node writes at a time. Each can use a core.
  threads: 1

mirror:
  # A Secret whose entries, such as old.properties, are the client profiles of mirrors' sources. It is
  # mounted at /etc/floe-mirror, where the profiles can refer to its other entries.
  profilesSecret: ""

serviceAccount:
  # Whether the chart creates the pods' service account.
  create: false
  # Empty: the name of the other objects if it is created, otherwise the namespace's default account.
  name: ""
  # Of the created account, such as eks.amazonaws.com/role-arn. Pods see a change when they restart.
  annotations: {}

# Leaves the pods' user and group ids to OpenShift, whose default policy refuses the chart's own.
openshift: false

seccomp:
  # Empty: RuntimeDefault, which usually blocks io_uring, so that nodes use file channels. Otherwise
  # the path of docker/seccomp.json below the kubelet's seccomp directory on every machine.
  localhostProfile: ""

# The pod label whose value is the node's rack. A pod without it has no rack. Empty: the chart sets
# no rack.
rackLabel: topology.kubernetes.io/zone

spread:
  # Two nodes on one machine fail together. Set it to false on a cluster with few machines.
  onePerMachine: true
  # DoNotSchedule or ScheduleAnyway, for pods that would make the zones uneven.
  unevenZones: ScheduleAnyway

networkPolicy:
  enabled: true
  # Who may reach the Kafka, native and HTTP ports, as the `from` of a NetworkPolicy. The default is
  # every pod of the namespace.
  clients:
    - podSelector: {}
  # Who else may reach the HTTP port, such as Prometheus. That port also has the admin API, which has
  # no login without security.secret.
  httpClients: []
  # With external.sourceRanges: who else may reach the port of outside clients. Name the load balancers
  # here if they replace the clients' addresses, such as `- ipBlock: {cidr: 10.0.8.0/24}`.
  externalProxies: []

http:
  # Names for the console and the API besides those of the chart's Services, such as the name of an
  # authenticating proxy. "*.example.com" allows a domain.
  allowedHosts: []

# Has the Prometheus Operator scrape every pod.
podMonitor:
  enabled: false
  interval: 15s
  # Labels that your Prometheus selects PodMonitors by.
  labels: {}
  # With security.secret: a Secret with the entries "username" and "password" of a user that may
  # describe the cluster.
  credentialsSecret: ""

# A second Kafka listener for clients outside Kubernetes, with one Service for each pod. With
# security.secret, the certificate needs their host (--alt-names); without it, they do not log in.
external:
  enabled: false
  # NodePort or LoadBalancer.
  type: NodePort
  # The host that clients are told; {ordinal} is the pod's number. Empty, for NodePort only: the
  # address of the pod's machine.
  host: ""
  # For NodePort: pod N has this port + N.
  firstNodePort: 30090
  # Of each Service; {ordinal} is replaced in the values.
  annotations: {}
  # The address ranges that may connect, such as 192.0.2.0/24. Empty: all.
  sourceRanges: []

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
