package io.floe.cli.demo;

import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Three nodes as processes of their own, on free ports of this machine.
///
/// Thread-safety: one caller; [#close()] from any thread.
final class DemoCluster implements AutoCloseable {
  private static final int NODES = 3;

  private final Path launcher;
  private final Path directory;
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final List<ReadyLine> ready = new ArrayList<>();
  private Duration startTime = Duration.ZERO;

  DemoCluster(Path launcher, Path directory) {
    this.launcher = launcher;
    this.directory = directory;
  }

  /// Starts all, and waits until all accept clients.
  void start(Duration limit) throws InterruptedException {
    long beganNanos = System.nanoTime();
    List<String> seeds = freeAddresses();
    for (int i = 0; i < NODES; i++) {
      NodeProcess node =
          NodeProcess.launch(
              launcher,
              List.of(
                  "--node-id", Integer.toString(i + 1),
                  "--data-dir", directory.resolve("node-" + (i + 1)).toString(),
                  "--kafka", "127.0.0.1:0",
                  "--cluster", seeds.get(i),
                  "--seeds", String.join(",", seeds)),
              Map.of(),
              directory.resolve("node-" + (i + 1) + ".log"));
      synchronized (nodes) {
        nodes.add(node);
      }
    }
    for (NodeProcess node : nodes) {
      ready.add(node.awaitReady(limit));
    }
    startTime = Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  private static List<String> freeAddresses() {
    return FreePorts.addresses(NODES).stream().map(HostPort::toString).toList();
  }

  Duration startTime() {
    return startTime;
  }

  ReadyLine ready(int index) {
    return ready.get(index);
  }

  /// The process of a node.
  NodeProcess node(int nodeId) {
    return nodes.get(nodeId - 1);
  }

  /// Where clients find those nodes that run.
  String bootstrap() {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      if (nodes.get(i).isAlive()) {
        addresses.add(ready.get(i).kafka());
      }
    }
    return addresses.stream().collect(Collectors.joining(","));
  }

  /// Stops those that run, by SIGTERM, all at once.
  ///
  /// @return what went wrong, in words
  List<String> stop(Duration limit) throws InterruptedException {
    List<NodeProcess> running = nodes.stream().filter(NodeProcess::isAlive).toList();
    running.forEach(NodeProcess::requestStop);
    List<String> bad = new ArrayList<>();
    for (NodeProcess node : running) {
      int code = node.awaitExit(limit);
      if (code != 0) {
        bad.add("a node ended with exit code " + code + " after SIGTERM" + node.logTail());
      }
    }
    return bad;
  }

  @Override
  public void close() {
    synchronized (nodes) {
      nodes.forEach(NodeProcess::close);
    }
  }
}
