package io.floe.multijvm.fault;

import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// SIGKILL of nodes, with the proof for each: the exit code, and a connection that broke.
final class Killing {
  /// 128 + SIGKILL.
  private static final int KILLED = 137;

  private Killing() {}

  private record Doomed(int node, NodeProcess process, Tripwire wire) {}

  /// Kills them at once; returns when all are gone.
  static Proof of(TestCluster cluster, Set<Integer> victims)
      throws IOException, InterruptedException {
    List<Proof> proofs = new ArrayList<>();
    List<Doomed> doomed = new ArrayList<>();
    try {
      for (int victim : new TreeSet<>(victims)) {
        doomed.add(new Doomed(victim, cluster.node(victim), tripwire(cluster, victim)));
      }
      // All signals before any wait: they shall die together.
      for (Doomed one : doomed) {
        ProcessHandle.of(one.process.pid()).ifPresent(ProcessHandle::destroyForcibly);
      }
      for (Doomed one : doomed) {
        cluster.kill(one.node);
        int code = one.process.awaitExit(TestCluster.READY_LIMIT);
        Proof broken = one.wire.isBroken();
        proofs.add(
            new Proof(
                code == KILLED && broken.isBitten(),
                "node " + one.node + " ended with " + code + ", " + broken.evidence()));
      }
    } finally {
      for (Doomed one : doomed) {
        one.wire.close();
      }
    }
    return Proof.all(proofs);
  }

  /// A paused node cannot answer a login, and cannot close a connection for the lack of one.
  private static Tripwire tripwire(TestCluster cluster, int node)
      throws IOException, InterruptedException {
    Endpoint endpoint = cluster.endpoint(node);
    return new Tripwire(
        cluster.isPaused(node) ? new Endpoint(endpoint.addresses(), null) : endpoint);
  }
}
