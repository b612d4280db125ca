package io.floe.cli.start;

import io.floe.actors.node.FreePorts;
import io.floe.adminclient.ClusterConnection;
import io.floe.cli.config.NodeConfiguration;
import io.floe.cli.logging.NodeLogging;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.http.HttpServer;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The run from which the JVM makes the startup cache of `floe start`: the classes that it loads,
/// and the profiles of its methods. Three nodes on loopback take records, serve them, and go
/// through a crash, a recovery and a handover.
///
/// The JVM records only its own work, so the nodes share this process, and the cache learns every
/// role. Only the node that is killed begins as a process of its own.
///
/// Source: ADR 23.
public final class TrainingRun {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final Duration AFTER_CHANGE = Duration.ofSeconds(1);
  private static final Executor OWN_THREAD = task -> Thread.ofPlatform().daemon().start(task);

  private record Node(RunningNode running, HttpServer http) {}

  private final Supplier<CommandLine> floe;
  private final Path directory;
  private final List<String> seeds = FreePorts.addresses(3).stream().map(Object::toString).toList();
  private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
  private final NodeLogging logging;

  private TrainingRun(Supplier<CommandLine> floe, Path directory) {
    this.floe = floe;
    this.directory = directory;
    logging = NodeLogging.install(configuration(1).log(), null, text -> text);
  }

  /// Returns the exit code: 1 if a step fails, or all of them take longer than [#LIMIT].
  ///
  /// @param floe the whole command line, so that the cache has the classes that a start loads
  /// @param clientOptions the JVM options that make the cache of the other commands
  public static int run(Supplier<CommandLine> floe, Path directory, String clientOptions)
      throws InterruptedException {
    TrainingRun run = new TrainingRun(floe, directory);
    FutureTask<Boolean> training = new FutureTask<>(() -> run.train(clientOptions));
    OWN_THREAD.execute(training);
    int code = ExitCodes.OK;
    try {
      var _ = training.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      run.logging.fatal("the training run failed", e);
      code = ExitCodes.FAILURE;
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      List.copyOf(run.nodes.keySet()).stream()
          .map(run::stop)
          .toList()
          .forEach(CompletableFuture::join);
    }
    return code;
  }

  private boolean train(String clientOptions) throws IOException, InterruptedException {
    // The first seed usually leads the metadata, so its crash also causes an election.
    NodeProcess victim = launch(1);
    CompletableFuture.allOf(start(2), start(3)).join();
    var _ = victim.awaitReady(LIMIT);
    Node survivor = Objects.requireNonNull(nodes.get(2));
    String bootstrap = survivor.running.ready().kafka();
    try (ClusterConnection cluster = ClusterConnection.connect(bootstrap);
        TrainingLoad load = new TrainingLoad(cluster)) {
      load.run(STEADY);
      victim.kill();
      load.run(AFTER_CHANGE);
      start(1).join();
      load.run(AFTER_CHANGE);
      stop(3).join();
      load.run(AFTER_CHANGE);
    }
    try (InputStream metrics = URI.create(survivor.http.url() + "/metrics").toURL().openStream()) {
      var _ = metrics.readAllBytes();
    }
    trainClient(clientOptions, bootstrap);
    return true;
  }

  private List<String> options(int node) {
    return List.of(
        "--node-id", Integer.toString(node),
        "--data-dir", directory.resolve("node-" + node).toString(),
        "--kafka", "127.0.0.1:0",
        "--http", "127.0.0.1:0",
        "--cluster", seeds.get(node - 1),
        "--seeds", String.join(",", seeds));
  }

  private NodeConfiguration configuration(int node) {
    String[] words =
        Stream.concat(Stream.of("start"), options(node).stream()).toArray(String[]::new);
    StartCommand command = floe.get().parseArgs(words).asCommandLineList().getLast().getCommand();
    return command.options.load();
  }

  private NodeProcess launch(int node) {
    return NodeProcess.launch(
        Launcher.find(),
        options(node),
        Map.of("FLOE_JAVA_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"),
        directory.resolve("node-" + node + ".log"));
  }

  private CompletableFuture<Void> start(int node) {
    NodeConfiguration configuration = configuration(node);
    return CompletableFuture.runAsync(() -> nodes.put(node, start(configuration)), OWN_THREAD);
  }

  private Node start(NodeConfiguration configuration) {
    ServerSettings settings = configuration.server().fittedToMemory();
    HttpServer http =
        StartCommand.startHttp(settings, new ProcessDiagnostics(configuration, logging));
    RunningNode running = RunningNode.start(settings, logging.levels());
    http.attach(running.api(), running.node()::isMember);
    return new Node(running, http);
  }

  private CompletableFuture<Void> stop(int id) {
    Node node = Objects.requireNonNull(nodes.remove(id));
    return CompletableFuture.runAsync(node.running::close, OWN_THREAD).thenRun(node.http::close);
  }

  /// The JVM loads all of a cache when it starts, so the other commands have a smaller one.
  private static void trainClient(String options, String bootstrap)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Launcher.find().toString(), "topic", "list", "--bootstrap", bootstrap);
    builder.environment().put("FLOE_JAVA_OPTS", options);
    if (builder.inheritIO().start().waitFor() != 0) {
      throw new IOException("floe topic list failed");
    }
  }
}
