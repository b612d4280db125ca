package io.floe.bench.node;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// Floe as a user starts it, by the launcher: one node, or several as one cluster.
final class FloeServer implements Server {
  static final String NAME = "Floe";
  static final String FLAGS = "-Xms1g -Xmx1g -XX:+UseG1GC";
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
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
      throws IOException, InterruptedException {
    return start(home, directory, javaOptions, 1);
  }

  /// As many nodes as one cluster.
  static FloeServer start(Path home, Path directory, String javaOptions, int nodes)
      throws IOException, InterruptedException {
    return start(home, directory, javaOptions, nodes, List.of());
  }

  /// With more options of `floe start`.
  static FloeServer start(
      Path home, Path directory, String javaOptions, int nodes, List<String> options)
      throws IOException, InterruptedException {
    return start(home, directory, javaOptions, Hosts.loopback(nodes), _ -> options);
  }

  /// On any hosts.
  ///
  /// @param options more options of `floe start`, by node id
  static FloeServer start(
      Path home, Path directory, String javaOptions, Hosts hosts, IntFunction<List<String>> options)
      throws IOException, InterruptedException {
    List<String> addresses = new ArrayList<>();
    for (int id = 1; id <= hosts.count(); id++) {
      addresses.add(hosts.address(id) + ":" + (hosts.count() == 1 ? 0 : FreePorts.next()));
    }
    FloeServer server = new FloeServer();
    try {
      for (int id = 1; id <= hosts.count(); id++) {
        Path launcher = hosts.entrance(id, home.resolve("floe"), directory.resolve("enter-" + id));
        List<String> arguments = arguments(directory, id, hosts.address(id), addresses);
        arguments.addAll(options.apply(id));
        server.launch(launcher, arguments, javaOptions, directory.resolve("floe-" + id + ".log"));
      }
      for (NodeProcess process : server.processes) {
        server.ready.add(process.awaitReady(START_LIMIT));
      }
      return server;
    } catch (RuntimeException | IOException | InterruptedException e) {
      server.close();
      throw e;
    }
  }

  private static List<String> arguments(
      Path directory, int id, String host, List<String> addresses) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--data-dir",
                directory.resolve("data-" + id).toString(),
                "--node-id",
                Integer.toString(id),
                "--kafka",
                host + ":0",
                "--native",
                host + ":0",
                "--cluster",
                addresses.get(id - 1)));
    if (addresses.size() > 1) {
      arguments.addAll(List.of("--seeds", String.join(",", addresses)));
    }
    return arguments;
  }

  private void launch(Path launcher, List<String> arguments, String javaOptions, Path log) {
    // The launcher looks whether sources changed, as it does for a user, unless the user forbids
    // it.
    String noBuild = System.getenv().getOrDefault("FLOE_NO_BUILD", "0");
    NodeProcess process =
        NodeProcess.launch(
            launcher,
            arguments,
            Map.of("FLOE_NO_BUILD", noBuild, "FLOE_JAVA_OPTS", javaOptions),
            log);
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
