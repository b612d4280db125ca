package io.floe.bench.node;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Floe as a user starts it, by the launcher: one node, or several as one cluster.
final class FloeServer implements Server {
  static final String NAME = "Floe";
  static final String FLAGS = "-Xms1g -Xmx1g -XX:+UseG1GC";
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final int STOP_SECONDS = 15;

  private final List<NodeProcess> processes = new ArrayList<>();
  private final List<ReadyLine> ready = new ArrayList<>();

  private FloeServer() {}

  /// One node.
  ///
  /// @param home directory of the launcher
  /// @param directory for data and log
  /// @param javaOptions on top of what the launcher gives
  static FloeServer start(Path home, Path directory, String javaOptions)
      throws InterruptedException {
    return start(home, directory, javaOptions, 1);
  }

  /// As many nodes as one cluster.
  static FloeServer start(Path home, Path directory, String javaOptions, int nodes)
      throws InterruptedException {
    return start(home, directory, javaOptions, nodes, List.of());
  }

  /// With more options of `floe start`.
  static FloeServer start(
      Path home, Path directory, String javaOptions, int nodes, List<String> options)
      throws InterruptedException {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      addresses.add("127.0.0.1:" + (nodes == 1 ? 0 : FreePorts.next()));
    }
    FloeServer server = new FloeServer();
    try {
      for (int i = 0; i < nodes; i++) {
        server.launch(home, directory, javaOptions, addresses, i, options);
      }
      for (NodeProcess process : server.processes) {
        server.ready.add(process.awaitReady(START_LIMIT));
      }
      return server;
    } catch (RuntimeException | InterruptedException e) {
      server.close();
      throw e;
    }
  }

  /// Where a node's data is.
  static Path dataDirectory(Path directory, int node) {
    return directory.resolve("data-" + node);
  }

  private void launch(
      Path home,
      Path directory,
      String javaOptions,
      List<String> addresses,
      int index,
      List<String> options) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--data-dir",
                dataDirectory(directory, index + 1).toString(),
                "--node-id",
                Integer.toString(index + 1),
                "--kafka",
                "127.0.0.1:0",
                "--native",
                "127.0.0.1:0",
                "--cluster",
                addresses.get(index)));
    arguments.addAll(options);
    if (addresses.size() > 1) {
      arguments.addAll(List.of("--seeds", String.join(",", addresses)));
    }
    NodeProcess process =
        NodeProcess.launch(
            home.resolve("floe"),
            arguments,
            // The launcher looks whether sources changed, as it does for a user.
            Map.of("FLOE_NO_BUILD", "0", "FLOE_JAVA_OPTS", javaOptions),
            directory.resolve("floe-" + (index + 1) + ".log"));
    ProcessHandle.of(process.pid()).ifPresent(Children::add);
    processes.add(process);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String bootstrap() {
    return ready.stream().map(ReadyLine::kafka).collect(Collectors.joining(","));
  }

  /// `host:port` of the first node's native listener.
  String nativeClients() {
    return String.valueOf(ready.getFirst().nativeClients());
  }

  /// `host:port` of the first node's HTTP listener.
  String http() {
    return String.valueOf(ready.getFirst().http());
  }

  /// `io_uring` or `file_channel`.
  String ioName() {
    return ready.getFirst().io();
  }

  @Override
  public long pid() {
    return processes.getFirst().pid();
  }

  @Override
  public List<Long> pids() {
    return processes.stream().map(NodeProcess::pid).toList();
  }

  @Override
  public Duration startTime() {
    return processes.getFirst().startTime();
  }

  @Override
  public void close() {
    for (NodeProcess process : processes) {
      ProcessHandle.of(process.pid()).ifPresent(handle -> Children.end(handle, STOP_SECONDS));
    }
  }
}
