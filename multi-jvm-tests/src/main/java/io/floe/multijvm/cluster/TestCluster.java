package io.floe.multijvm.cluster;

import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.cli.http.ApiClient;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.client.ClientLog;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientSettings;
import io.floe.model.FileTrees;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.RunRegistry;
import io.floe.testsupport.disk.DiskFaults;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Several nodes with the same seeds, each a process in its part of a [Network]. A node keeps its
/// addresses and its data over restarts.
///
/// ```
///   directory/  node-1/ …  data of the nodes
///               node-1-disk-2/ …  their further disks
///               bucket/, source/  those of the services
///               security/  certificates and keys, if it is secured
///               logs/      node-1.log …, appended by each start
/// ```
///
/// Thread-safety: any thread; what is done to one node is done by one thread at a time.
public final class TestCluster implements AutoCloseable {
  /// Long enough for a machine that does much else.
  public static final Duration READY_LIMIT = Duration.ofMinutes(2);

  /// The id of the only node of [#source()], and so its place in the network.
  public static final int SOURCE_NODE = 50;

  /// A child of the JVM leads no process group, so setsid keeps its process id. The kernel may have
  /// no autogroups, and it lets unprivileged users set only ten nice values a second.
  private static final String IN_OWN_SESSION =
      """
      setsid sh -c 'for attempt in 1 2 3 4 5 6 7 8 9 10; do
        [ -w /proc/self/autogroup ] || break
        echo 4 2>/dev/null >/proc/self/autogroup && break
        sleep 0.1
      done
      exec "$@"' sh\
      """;

  private volatile List<String> producerRacks = List.of();

  private final Network network;
  private final Path directory;
  private final ClusterOptions options;
  private final Map<Integer, Integer> kafkaPorts = new HashMap<>();
  private final Map<Integer, Integer> nativePorts = new HashMap<>();
  private final Map<Integer, Integer> clusterPorts = new HashMap<>();
  private final TreeMap<Integer, NodeProcess> nodes = new TreeMap<>();
  private final Map<Integer, Path> launchers = new HashMap<>();
  private final Set<Integer> paused = new HashSet<>();
  private final List<String> seeds = new ArrayList<>();
  private final @Nullable ClusterSecurity security;
  private volatile @Nullable HostsFile names;
  private volatile @Nullable TestBucket bucket;
  private volatile @Nullable TestCluster source;

  /// @param directory for data and logs; it is there
  public TestCluster(Network network, Path directory, ClusterOptions options) throws IOException {
    this(network, directory, options, options.seedCount());
  }

  /// @param seedCount 0 for a single node that forms no cluster with others
  private TestCluster(Network network, Path directory, ClusterOptions options, int seedCount)
      throws IOException {
    this.network = network;
    this.directory = directory;
    this.options = options;
    Files.createDirectories(directory.resolve("logs"));
    security = options.isSecured() ? new ClusterSecurity(directory.resolve("security")) : null;
    for (int id = 1; id <= seedCount; id++) {
      seeds.add(clusterAddress(id));
    }
  }

  public Network network() {
    return network;
  }

  public Path directory() {
    return directory;
  }

  public Path log(int id) {
    return directory.resolve("logs").resolve("node-" + id + ".log");
  }

  public Path dataDir(int id) {
    return directory.resolve("node-" + id);
  }

  /// The directories in which a node has a `store`, beginning with its data directory.
  public List<Path> disks(int id) {
    List<Path> disks = new ArrayList<>(List.of(dataDir(id)));
    for (int disk = 2; disk <= options.disks(); disk++) {
      disks.add(directory.resolve("node-" + id + "-disk-" + disk));
    }
    return disks;
  }

  /// Deletes all that a stopped node has on its disks.
  public void wipe(int id) throws IOException {
    for (Path disk : disks(id)) {
      FileTrees.delete(disk);
    }
  }

  /// Needs [Service#OBJECT_STORE].
  public TestBucket bucket() {
    return Objects.requireNonNull(bucket, "this cluster has no object store");
  }

  /// Needs [Service#MIRROR_SOURCE]. It shares the network, and is closed with this cluster.
  public TestCluster source() {
    return Objects.requireNonNull(source, "this cluster has no source for a mirror");
  }

  /// The file by which a node's disk can be made to fail, as [DiskFaults] reads it; none when the
  /// nodes have true disks.
  public Optional<Path> diskFaults(int id) {
    return options.hasFaultyDisks()
        ? Optional.of(directory.resolve("disk-" + id + ".faults"))
        : Optional.empty();
  }

  /// `host:port` for Kafka clients.
  public String kafka(int id) {
    try {
      String host = network.address(id);
      synchronized (this) {
        return host + ":" + kafkaPorts.computeIfAbsent(id, any -> FreePorts.next());
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  /// A node, for the Kafka clients of a workload.
  public Endpoint endpoint(int id) {
    return new Endpoint(kafka(id), security);
  }

  public boolean isSecured() {
    return security != null;
  }

  /// All nodes that run, for the Kafka clients of a workload.
  public Endpoint endpoint() {
    return new Endpoint(addresses(this::kafka), security, producerRacks);
  }

  /// Lets the producers of later [#endpoint()]s name these racks.
  public void tagProducers(List<String> racks) {
    producerRacks = List.copyOf(racks);
  }

  /// A new native client of a workload.
  public ClientLog nativeLog() {
    return ClientSettings.create()
        .connectTo(
            addresses(this::nativeClients),
            security == null ? ClientSecurity.NONE : security.nativeSettings());
  }

  private String addresses(IntFunction<String> address) {
    return ids().stream().map(address::apply).collect(Collectors.joining(","));
  }

  /// Connects to a node as its operator.
  public ClusterConnection connect(int id) {
    return ClusterConnection.connect(kafka(id), security == null ? Profile.NONE : security.admin());
  }

  /// The admin API of a node, as its operator. It must be closed.
  public ApiClient adminApi(int id) {
    return ApiClient.overKafka(kafka(id), security == null ? Profile.NONE : security.admin());
  }

  /// `host:port` for Floe's own clients.
  public String nativeClients(int id) {
    try {
      String host = network.address(id);
      synchronized (this) {
        return host + ":" + nativePorts.computeIfAbsent(id, any -> FreePorts.next());
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private String clusterAddress(int id) throws IOException {
    String host = network.address(id);
    synchronized (this) {
      return host + ":" + clusterPorts.computeIfAbsent(id, any -> FreePorts.next());
    }
  }

  /// From now on nodes bind wildcard addresses and know each other by name, as in Kubernetes. Needs
  /// a namespace for each node. The caller publishes their addresses in the returned file.
  public HostsFile useNames() throws IOException {
    HostsFile hosts = new HostsFile(directory.resolve("hosts"));
    names = hosts;
    return hosts;
  }

  /// Kafka clients are told the IP address, because the test's own JVM has no hosts file.
  private List<String> namedArguments(int id) {
    HostPort kafka = HostPort.parse(kafka(id));
    String namedSeeds =
        IntStream.rangeClosed(1, options.seedCount())
            .mapToObj(seed -> HostsFile.name(seed) + ":25520")
            .collect(Collectors.joining(","));
    return List.of(
        "--cluster=0.0.0.0:25520",
        "--data=0.0.0.0:25521",
        "--native=0.0.0.0:9093",
        "--kafka=0.0.0.0:" + kafka.port(),
        "--seeds=" + namedSeeds,
        "--set=floe.cluster.advertised-host=" + HostsFile.name(id),
        "--set=floe.gateway.advertised-host=" + kafka.host());
  }

  /// Makes a node's next starts use this `floe` script, such as that of another release.
  public synchronized void install(int id, Path launcher) {
    launchers.put(id, launcher);
  }

  private synchronized Path launcher(int id) {
    return launchers.getOrDefault(id, Launcher.find());
  }

  /// Starts a node and does not wait.
  ///
  /// @param more arguments for this start
  public NodeProcess launch(int id, String... more) throws IOException {
    return launch(id, Map.of(), more);
  }

  /// As [#launch(int, String...)], with more variables in the node's environment.
  public NodeProcess launch(int id, Map<String, String> variables, String... more)
      throws IOException {
    return launch(id, seeds, variables, more);
  }

  /// Starts a node as the first one of a cluster is started that has grown from one node.
  public NodeProcess launchWithoutSeeds(int id) throws IOException {
    return launch(id, List.of(), Map.of(), "--cluster", clusterAddress(id));
  }

  private NodeProcess launch(
      int id, List<String> seeds, Map<String, String> variables, String... more)
      throws IOException {
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("--data-dir", dataDir(id).toString()));
    arguments.addAll(List.of("--node-id", Integer.toString(id)));
    HostsFile hosts = names;
    if (hosts == null) {
      arguments.addAll(List.of("--kafka", kafka(id)));
      arguments.addAll(List.of("--native", nativeClients(id)));
      if (!seeds.isEmpty()) {
        arguments.addAll(List.of("--cluster", clusterAddress(id)));
        arguments.addAll(List.of("--seeds", String.join(",", seeds)));
      }
    } else {
      arguments.addAll(namedArguments(id));
    }
    if (security != null) {
      arguments.addAll(security.nodeArguments(id, network.address(id)));
    }
    if (options.disks() > 1) {
      arguments.add(
          disks(id).stream()
              .map(disk -> "\"" + disk + "\"")
              .collect(Collectors.joining(",", "--set=floe.store.dirs=[", "]")));
    }
    Map<String, String> environment = new HashMap<>(variables);
    TestBucket store = bucket;
    if (store != null) {
      arguments.addAll(store.nodeArguments());
      environment.putAll(store.nodeEnvironment());
    }
    options
        .settings()
        .forEach(
            (key, value) ->
                arguments.addAll(
                    List.of("--set", key + "=" + value.replace("%NODE%", Integer.toString(id)))));
    arguments.addAll(List.of(more));
    List<String> javaOptions = new ArrayList<>(options.javaOptions());
    if (hosts != null) {
      javaOptions.add(hosts.javaOption());
    }
    diskFaults(id)
        .ifPresent(
            file ->
                javaOptions.addAll(
                    List.of(
                        "-D" + DiskFaults.UNSAFE + "=true", "-D" + DiskFaults.FILE + "=" + file)));
    if (javaOptions.stream().anyMatch(option -> option.startsWith("-Dfloe.test."))) {
      environment.put("FLOE_CLASSPATH", testSupport().toString());
    }
    if (!javaOptions.isEmpty()) {
      // On top of those that nodes without options of their own inherit.
      javaOptions.addFirst(System.getenv().getOrDefault("FLOE_JAVA_OPTS", ""));
      environment.put(
          "FLOE_JAVA_OPTS",
          javaOptions.stream()
              .map(option -> option.replace("%NODE%", Integer.toString(id)))
              .collect(Collectors.joining(" ")));
    }
    NodeProcess node = NodeProcess.launch(entrance(id), arguments, environment, log(id));
    RunRegistry.current().started(node.pid());
    synchronized (this) {
      nodes.put(id, node);
      paused.remove(id);
    }
    return node;
  }

  /// Starts a new single-node cluster at the cluster address of a node that does not run. It has
  /// the same certificates, and other addresses for clients. The caller closes it.
  public NodeProcess launchStranger(int id) throws IOException {
    String host = network.address(id);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--data-dir=" + Files.createTempDirectory(directory, "stranger-"),
                // With the same id it would be that node after a wipe, and would rejoin.
                "--node-id=" + (100 + id),
                "--cluster=" + clusterAddress(id),
                "--kafka=" + host + ":" + FreePorts.next(),
                "--native=" + host + ":" + FreePorts.next()));
    if (security != null) {
      arguments.addAll(security.nodeArguments(id, host));
    }
    Path log = directory.resolve("logs").resolve("stranger-" + id + ".log");
    NodeProcess stranger = NodeProcess.launch(entrance(id), arguments, Map.of(), log);
    RunRegistry.current().started(stranger.pid());
    return stranger;
  }

  /// The jar or directory with the test hooks, which a node's own class path lacks.
  private static Path testSupport() {
    URL location = DiskFaults.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(location.toString()));
  }

  /// A script that is the launcher, where the node lives.
  private Path entrance(int id) throws IOException {
    List<String> prefix = new ArrayList<>(network.enter(id));
    if (options.hasOwnSessions()) {
      prefix.addFirst(IN_OWN_SESSION);
    }
    return Network.prefixed(prefix, launcher(id), directory.resolve("logs").resolve("enter-" + id));
  }

  /// Starts the services and nodes 1 to `count`, and waits until each accepts clients.
  ///
  /// @param more arguments for this start
  /// @return from the first start to the last READY
  public Duration form(int count, String... more) throws IOException, InterruptedException {
    startServices();
    long beganNanos = System.nanoTime();
    IntStream.rangeClosed(1, count)
        .forEach(
            id -> {
              try {
                launch(id, more);
              } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
              }
            });
    awaitAllReady();
    Duration formed = Duration.ofNanos(System.nanoTime() - beganNanos);
    if (security != null) {
      Tool.retry(this, 1, READY_LIMIT, security::createUser);
    }
    if (source != null) {
      source().awaitAllReady();
    }
    return formed;
  }

  private void startServices() throws IOException, InterruptedException {
    if (options.services().contains(Service.MIRROR_SOURCE)) {
      ClusterOptions plain = new ClusterOptions(1, Map.of(), List.of(), false, false);
      if (options.hasOwnSessions()) {
        plain = plain.withOwnSessions();
      }
      source = new TestCluster(network, directory.resolve("source"), plain, 0);
      source().launch(SOURCE_NODE);
    }
    if (options.services().contains(Service.OBJECT_STORE)) {
      bucket = TestBucket.start(directory.resolve("bucket"), network.address(Network.CLIENTS));
    }
  }

  /// Waits until each node that was launched accepts clients.
  public void awaitAllReady() throws InterruptedException {
    for (int id : ids()) {
      node(id).awaitReady(READY_LIMIT);
    }
  }

  /// Nodes that were launched and not killed here, whether or not they live.
  public synchronized Set<Integer> ids() {
    return new TreeSet<>(nodes.keySet());
  }

  public synchronized NodeProcess node(int id) {
    NodeProcess node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("node " + id + " does not run");
    }
    return node;
  }

  /// What a node that should live says when it does not: its exit code and the end of its log. Null
  /// when all live.
  public @Nullable String deaths() {
    StringBuilder deaths = new StringBuilder();
    for (int id : ids()) {
      NodeProcess node = node(id);
      if (!node.isAlive()) {
        deaths.append("node ").append(id).append(" ended by itself").append(node.logTail());
      }
    }
    if (source != null) {
      deaths.append(Objects.toString(source().deaths(), ""));
    }
    return deaths.isEmpty() ? null : deaths.toString();
  }

  /// SIGKILL; returns when the process is gone.
  public void kill(int id) throws InterruptedException {
    node(id).kill();
    forget(id);
  }

  /// SIGTERM; returns the exit code.
  public int stop(int id, Duration limit) throws InterruptedException {
    int code = node(id).terminate(limit);
    forget(id);
    return code;
  }

  /// A node that ended by itself is not among [#ids()] any more.
  public synchronized void forget(int id) {
    nodes.remove(id);
    paused.remove(id);
  }

  /// Stops the process in its tracks, as a frozen machine does.
  public void pause(int id) throws IOException {
    signal(id, "-STOP");
    synchronized (this) {
      paused.add(id);
    }
  }

  public void resume(int id) throws IOException {
    signal(id, "-CONT");
    synchronized (this) {
      paused.remove(id);
    }
  }

  public synchronized boolean isPaused(int id) {
    return paused.contains(id);
  }

  private void signal(int id, String signal) throws IOException {
    io.floe.multijvm.net.Programs.run("kill", signal, Long.toString(node(id).pid()));
  }

  /// State letter of the process in `/proc`: `T` when it is stopped.
  public char processState(int id) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(node(id).pid()), "stat"));
    return stat.charAt(stat.lastIndexOf(')') + 2);
  }

  /// Kills what still runs.
  @Override
  public void close() throws IOException {
    killNodes();
    if (source != null) {
      source().killNodes();
    }
    try (network) {
      if (bucket != null) {
        bucket().close();
      }
    }
  }

  private void killNodes() {
    for (int id : ids()) {
      node(id).close();
    }
  }
}
