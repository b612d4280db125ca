package io.floe.cli.demo;

import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.NodeProcessException;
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
  private final List<String> seeds =
      FreePorts.addresses(NODES).stream().map(HostPort::toString).toList();
  private Duration startTime = Duration.ZERO;
  private boolean isClosed;

  DemoCluster(Path launcher, Path directory) {
    this.launcher = launcher;
    this.directory = directory;
  }

  /// Starts all, and waits until all accept clients.
  void start(Duration limit) throws InterruptedException {
    long beganNanos = System.nanoTime();
    for (int id = 1; id <= NODES; id++) {
      synchronized (nodes) {
        nodes.add(launch(id));
      }
    }
    for (NodeProcess node : nodes) {
      ready.add(node.awaitReady(limit));
    }
    startTime = Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  /// Starts a node that was killed, and waits until it accepts clients.
  void restart(int nodeId, Duration limit) throws InterruptedException {
    synchronized (nodes) {
      nodes.set(nodeId - 1, launch(nodeId));
    }
    ready.set(nodeId - 1, node(nodeId).awaitReady(limit));
  }

  private NodeProcess launch(int nodeId) {
    if (isClosed) {
      throw new NodeProcessException("the demo was interrupted");
    }
    return NodeProcess.launch(
        launcher,
        List.of(
            "--node-id", Integer.toString(nodeId),
            "--data-dir", directory.resolve("node-" + nodeId).toString(),
            "--kafka", "127.0.0.1:0",
            "--cluster", seeds.get(nodeId - 1),
            "--seeds", String.join(",", seeds)),
        Map.of(),
        directory.resolve("node-" + nodeId + ".log"));
  }

  /// The READY lines of all nodes, in the order of their ids.
  List<ReadyLine> ready() {
    return List.copyOf(ready);
  }

  boolean isAnyAlive() {
    return nodes.stream().anyMatch(NodeProcess::isAlive);
  }

  Duration startTime() {
    return startTime;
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
      isClosed = true;
      nodes.forEach(NodeProcess::close);
    }
  }
}
