package io.floe.simulation.cluster.transaction;

import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.transaction.TransactionCase;
import io.floe.simulation.transaction.TransactionHistory;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Calls to the leader of a partition, from clients and between nodes. A request or its answer may
/// be lost or late, and a node's request may be repeated.
///
/// These calls do not use the links of replication, so they also reach a leader that its followers
/// have given up.
final class TransactionNetwork {
  private static final long DELAY_NANOS_MAX = 2 * World.MILLISECOND;
  private static final long LATE_NANOS_MAX = 120 * World.MILLISECOND;
  private static final long TIMEOUT_NANOS = 50 * World.MILLISECOND;
  private static final int REPEATED_ONE_IN = 6;

  private final World<ClusterFault> world;
  private final List<SimulatedHost> nodes;
  private final MetadataLog metadata;
  private final TransactionHistory history;
  private final BiPredicate<SimulatedHost, PartitionId> actsAsLeader;
  private final int faultOneIn;

  /// What the called node does.
  interface Handler<A> {
    void handle(SimulatedHost node, Consumer<A> reply);
  }

  TransactionNetwork(
      World<ClusterFault> world,
      List<SimulatedHost> nodes,
      MetadataLog metadata,
      TransactionHistory history,
      BiPredicate<SimulatedHost, PartitionId> actsAsLeader) {
    this.world = world;
    this.nodes = nodes;
    this.metadata = metadata;
    this.history = history;
    this.actsAsLeader = actsAsLeader;
    faultOneIn = new int[] {20, 60, 200}[world.below(3)];
  }

  /// Calls the node that the caller takes for the leader.
  ///
  /// @param from null for a client
  /// @param onAnswer called once unless the caller's process ends; with null after the timeout
  <A> void call(
      @Nullable SimulatedHost from,
      PartitionId partition,
      Handler<A> handler,
      Consumer<@Nullable A> onAnswer) {
    Call<A> call = new Call<>(from, onAnswer);
    SimulatedHost to =
        leader(from == null ? nodes.get(world.below(nodes.size())) : from, partition);
    transmit(() -> deliver(to, partition, handler, answer -> transmit(() -> call.end(answer))));
    if (from != null && world.strikes(REPEATED_ONE_IN)) {
      history.count(TransactionCase.CALL_REPEATED);
      world.soon(
          LATE_NANOS_MAX, () -> deliver(leader(from, partition), partition, handler, _ -> {}));
    }
    world.after(TIMEOUT_NANOS, () -> call.end(null));
  }

  private static final class Call<A> {
    private final Runnable deliver;
    private @Nullable A answer;
    private boolean isEnded;

    Call(@Nullable SimulatedHost from, Consumer<@Nullable A> onAnswer) {
      Runnable tell = () -> onAnswer.accept(answer);
      deliver = from == null ? tell : from.inThisLife(tell);
    }

    void end(@Nullable A first) {
      if (!isEnded) {
        isEnded = true;
        answer = first;
        deliver.run();
      }
    }
  }

  /// The leader in a node's metadata. Sometimes the caller's view is older, and it picks a deposed
  /// leader that still acts.
  private SimulatedHost leader(SimulatedHost asked, PartitionId partition) {
    if (world.strikes(3)) {
      for (SimulatedHost node : nodes) {
        if (!node.isPaused() && isDeposed(node, partition)) {
          return node;
        }
      }
    }
    PartitionRecord record = asked.metadata().partition(partition);
    return record == null ? asked : writerOf(record);
  }

  private SimulatedHost writerOf(PartitionRecord record) {
    return nodes.get(record.last().writer().node().value() - 1);
  }

  private boolean isDeposed(SimulatedHost node, PartitionId partition) {
    return actsAsLeader.test(node, partition)
        && node != writerOf(Objects.requireNonNull(metadata.newest().partition(partition)));
  }

  private <A> void deliver(
      SimulatedHost to, PartitionId partition, Handler<A> handler, Consumer<A> reply) {
    if (to.isServing()) {
      if (isDeposed(to, partition)) {
        history.count(TransactionCase.CALL_TO_A_DEPOSED_LEADER);
      }
      to.inThisLife(() -> handler.handle(to, reply)).run();
    }
  }

  private void transmit(Runnable arrival) {
    if (world.strikes(2 * faultOneIn)) {
      history.count(TransactionCase.CALL_LOST);
    } else if (world.strikes(faultOneIn)) {
      history.count(TransactionCase.CALL_LATE);
      world.soon(LATE_NANOS_MAX, arrival);
    } else {
      world.soon(DELAY_NANOS_MAX, arrival);
    }
  }
}
