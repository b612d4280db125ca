package io.floe.multijvm.fault;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.PlannedMove;
import io.floe.model.NodeId;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/// A node comes to the cluster, gets its share, and is drained and removed in the end. Proof: it
/// held replicas meanwhile, and holds none afterwards.
final class GuestFault implements Fault {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration SHARE_LIMIT = Duration.ofSeconds(30);

  private final TestCluster cluster;
  private final int guest;
  private long held;

  GuestFault(TestCluster cluster) {
    this.cluster = cluster;
    guest = cluster.ids().stream().max(Integer::compare).orElseThrow() + 1;
  }

  @Override
  public String describe() {
    return "node " + guest + " comes and goes";
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of();
  }

  private int host() {
    return cluster.ids().iterator().next();
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    cluster.launch(guest);
    cluster.node(guest).awaitReady(TestCluster.READY_LIMIT);
    share();
  }

  /// Nodes move little by themselves; an operator says that it shall have its share now.
  private void share() throws IOException, InterruptedException {
    Tool.retry(
        cluster,
        host(),
        LIMIT,
        log -> {
          log.segments().planRebalance().stream()
              .limit(20)
              .forEach(
                  move ->
                      log.segments().list(move.partition().topic()).segments().stream()
                          .filter(segment -> segment.id().equals(move.segment()))
                          .forEach(segment -> tryMove(log, segment.writer(), move)));
          return true;
        });
  }

  /// Skips a refused move, as `floe cluster rebalance` does. With small segments, some segment of
  /// nearly every plan rolls before its move. The proof still requires that the guest got replicas.
  private static void tryMove(ClusterConnection log, NodeId writer, PlannedMove move) {
    try {
      log.segments().move(writer, move);
    } catch (RemoteException e) {
      if (e.kind() != RemoteException.Kind.INVALID) {
        throw e;
      }
    }
  }

  /// Counts replicas only: a sealed segment names its former writer for ever.
  private long heldByGuest() throws IOException, InterruptedException {
    NodeId node = new NodeId(guest);
    return Tool.retry(
        cluster,
        host(),
        LIMIT,
        log ->
            log.topics().listAll().stream()
                .mapToLong(
                    topic ->
                        log.segments().list(topic).segments().stream()
                            .filter(
                                segment ->
                                    segment.replicas().stream()
                                        .anyMatch(replica -> replica.node().equals(node)))
                            .count())
                .sum());
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    // A segment may have been rolled before its move came.
    long end = System.nanoTime() + SHARE_LIMIT.toNanos();
    held = heldByGuest();
    while (held == 0 && System.nanoTime() < end) {
      share();
      Thread.sleep(500);
      held = heldByGuest();
    }
    Tool.retry(
        cluster,
        host(),
        LIMIT,
        log -> {
          log.cluster().setDraining(guest, true);
          return true;
        });
    Tool.retry(
        cluster,
        host(),
        LIMIT,
        log -> {
          log.cluster().removeNode(guest);
          return true;
        });
    cluster.kill(guest);
    cluster.wipe(guest);
    long left = heldByGuest();
    return new Proof(
        held > 0 && left == 0, "node " + guest + " held " + held + " segments, " + left + " now");
  }
}
