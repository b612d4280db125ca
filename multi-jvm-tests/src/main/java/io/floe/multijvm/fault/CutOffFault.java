package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Network;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// A node outside the cluster gets no packet from the cluster's nodes. Proof: packets were lost,
/// though not on each link, because not every node has a reason to talk to it.
final class CutOffFault implements BackgroundFault {
  private final Network network;
  private final int victim;
  private final LossFault loss;
  private Witness witness = () -> new Proof(false, "it was not injected");

  CutOffFault(TestCluster cluster, int victim) {
    this.network = cluster.network();
    this.victim = victim;
    List<LossFault.Link> links =
        cluster.ids().stream().map(node -> new LossFault.Link(node, victim)).toList();
    loss = LossFault.cut(network, "cut off", links, Set.of(victim));
  }

  @Override
  public String describe() {
    return loss.describe();
  }

  @Override
  public Set<Integer> disturbed() {
    return loss.disturbed();
  }

  @Override
  public void inject() throws IOException {
    witness = loss.watch();
    loss.inject();
  }

  @Override
  public Witness watch() throws IOException {
    return loss.watch();
  }

  @Override
  public Proof end() throws IOException {
    Proof proof = witness.proof();
    network.heal(victim);
    return proof;
  }
}
