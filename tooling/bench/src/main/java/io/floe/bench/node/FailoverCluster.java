package io.floe.bench.node;

import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.ServiceProxy;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// Three nodes that can be killed and started one by one.
interface FailoverCluster {
  List<Integer> NODES = List.of(1, 2, 3);

  String name();

  /// `host:port` of a node's Kafka listener.
  String address(int node);

  /// Sends SIGKILL, and returns when the process is gone.
  void kill(int node) throws InterruptedException;

  /// Returns when the node accepts clients.
  void start(int node) throws IOException, InterruptedException;

  default String bootstrap() {
    return NODES.stream().map(this::address).collect(Collectors.joining(","));
  }

  default int metadataLeader() throws IOException, InterruptedException {
    try (NodeView view = new NodeView(address(1), FailoverTopic.LIMIT)) {
      return view.quorum().leader();
    }
  }

  static int next(int node) {
    return node % NODES.size() + 1;
  }

  record Floe(TestCluster nodes) implements FailoverCluster {
    static final String NAME = "Floe, synced";

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public String address(int node) {
      return nodes.kafka(node);
    }

    @Override
    public void kill(int node) throws InterruptedException {
      nodes.kill(node);
    }

    void launch(int node) throws IOException {
      var _ = nodes.launch(node, "--http", nodes.network().address(node) + ":0");
    }

    @Override
    public void start(int node) throws IOException, InterruptedException {
      launch(node);
      nodes.awaitAllReady();
    }
  }

  /// Floe, whose clients bootstrap through a Service.
  record BehindService(Floe floe, ServiceProxy service) implements FailoverCluster {
    @Override
    public String name() {
      return floe.name();
    }

    @Override
    public String address(int node) {
      return floe.address(node);
    }

    @Override
    public String bootstrap() {
      return service.address();
    }

    /// Stops the process, and drops the clients' packets to it where the network can. The Service
    /// forgets the node at once.
    void silence(int node) throws IOException {
      floe.nodes().pause(node);
      service.remove(address(node));
      Network network = floe.nodes().network();
      if (network.canDrop()) {
        network.drop(Network.CLIENTS, node);
      }
    }

    @Override
    public void kill(int node) throws InterruptedException {
      floe.kill(node);
    }

    @Override
    public void start(int node) throws IOException, InterruptedException {
      Network network = floe.nodes().network();
      if (network.canDrop()) {
        network.heal();
      }
      floe.start(node);
      service.add(address(node));
    }
  }

  record Kafka(KafkaServer nodes) implements FailoverCluster {
    @Override
    public String name() {
      return "Kafka, not synced";
    }

    @Override
    public String address(int node) {
      return nodes.bootstrap().split(",", -1)[node - 1];
    }

    @Override
    public void kill(int node) throws InterruptedException {
      nodes.kill(node);
    }

    @Override
    public void start(int node) throws IOException, InterruptedException {
      nodes.restart(node);
    }
  }
}
