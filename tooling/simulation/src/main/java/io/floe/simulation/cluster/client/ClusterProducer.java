package io.floe.simulation.cluster.client;

import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.Answer;
import io.floe.simulation.cluster.writer.AppendRole;
import java.util.ArrayList;
import java.util.List;

/// A producer of one partition: up to five batches under way over one ordered connection to whom it
/// takes for the writer; what was not acknowledged is sent again, in order.
///
/// While one answer does not come it goes on with the next batches, as a client does that has found
/// a new writer and still waits for the old one.
public final class ClusterProducer {
  private static final long PAUSE_NANOS_MAX = 8 * World.MILLISECOND;
  private static final long NETWORK_NANOS_MAX = 2 * World.MILLISECOND;
  private static final long TIMEOUT_NANOS = 80 * World.MILLISECOND;
  private static final int INFLIGHT_MAX = 5;
  private static final long CONTENTS_OF_ONE = 1_000_000;

  public enum Kind {
    IDEMPOTENT,
    /// Idempotent, and it changes to a new writer while batches wait at the old one.
    MOVING,
    /// Idempotent. It restarts often, and batches of its previous epoch arrive after that.
    ZOMBIE,
    /// It has no producer id, and only one batch in flight.
    NON_IDEMPOTENT
  }

  private final World<ClusterFault> world;
  private final List<SimulatedHost> nodes;
  private final PartitionId partition;
  private final long id;
  private final Kind kind;
  private final List<Unacked> unacked = new ArrayList<>();
  private Connection connection;
  private long nextContent;
  private short epoch;
  private int nextSequence;
  private boolean mustResend;

  /// Forced seals that it has begun anew after.
  private int gapsSeen;

  private static final class Unacked {
    final long content;
    final BatchInfo batch;

    Unacked(long content, BatchInfo batch) {
      this.content = content;
      this.batch = batch;
    }
  }

  /// An ordered connection to one life of a node. When it breaks, what is under way is lost, or
  /// arrives late.
  private static final class Connection {
    final SimulatedHost node;
    final long nodeLife;
    final long number;

    /// Whether the producer names its rack, so that the node relays for it.
    boolean isTagged;

    boolean isBroken;
    boolean arrivesLate;
    boolean isGone;
    boolean hasRepeated;
    long lastArrivalNanos;

    Connection(SimulatedHost node, long number) {
      this.number = number;
      this.node = node;
      nodeLife = node.life();
    }
  }

  public ClusterProducer(
      World<ClusterFault> world,
      List<SimulatedHost> nodes,
      PartitionId partition,
      long id,
      Kind kind) {
    this.kind = kind;
    this.world = world;
    this.nodes = nodes;
    this.partition = partition;
    this.id = id;
    nextContent = id * CONTENTS_OF_ONE;
    connection = new Connection(nodes.getFirst(), 1);
    world.soon(PAUSE_NANOS_MAX, this::tick);
  }

  public PartitionId partition() {
    return partition;
  }

  public boolean isIdle() {
    return unacked.isEmpty();
  }

  @Override
  public String toString() {
    return "producer " + id + " epoch " + epoch + " with " + unacked.size() + " batches not acked";
  }

  private void tick() {
    if (world.strikes(kind == Kind.ZOMBIE ? 50 : 250)) {
      restart();
    }
    if (world.strikes(150)) {
      world.count(ClusterFault.CONNECTION_BROKEN);
      mustResend = true;
    }
    if (kind == Kind.MOVING && !mustResend && world.strikes(10)) {
      moveOn();
    }
    if (mustResend) {
      resend();
    } else if (!world.isCalm() && mayBegin()) {
      Unacked next = new Unacked(nextContent++, nextBatch());
      unacked.add(next);
      send(next);
    }
    world.soon(mustResend ? 4 * PAUSE_NANOS_MAX : PAUSE_NANOS_MAX, this::tick);
  }

  /// Hears of a writer and sends its next batches there. Those that are under way to the former one
  /// are sent again only when their time is over.
  private void moveOn() {
    reconnect();
    unacked.forEach(batch -> awaitAnswer(connection, batch));
  }

  private boolean mayBegin() {
    return unacked.size() < (kind == Kind.NON_IDEMPOTENT ? 1 : INFLIGHT_MAX);
  }

  /// A new life, that knows nothing of what the old one had under way.
  private void restart() {
    world.count(ClusterFault.PRODUCER_RESTARTED);
    Connection previous = connection;
    if (kind == Kind.ZOMBIE) {
      previous.lastArrivalNanos =
          Math.max(previous.lastArrivalNanos, world.nowNanos() + PAUSE_NANOS_MAX);
      unacked.forEach(this::send);
    }
    reconnect();
    previous.arrivesLate |= kind == Kind.ZOMBIE;
    unacked.clear();
    mustResend = false;
    epoch++;
    nextSequence = 0;
  }

  /// What came before may be lost, by an operator's force: then no sequence follows on it. Clients
  /// take a new epoch when they hear so.
  private void beginAnewAfterLoss(SimulatedHost writer) {
    PartitionRecord record = writer.metadata().partition(partition);
    if (record != null && record.gaps().size() > gapsSeen) {
      gapsSeen = record.gaps().size();
      restart();
    }
  }

  private BatchInfo nextBatch() {
    int records = 1 + world.below(3);
    int sizeBytes = BatchHeader.SIZE_BYTES + 100 * records;
    if (kind == Kind.NON_IDEMPOTENT) {
      return new BatchInfo(sizeBytes, records, 0, BatchHeader.NO_PRODUCER_ID, (short) -1, -1);
    }
    BatchInfo batch =
        new BatchInfo(
            sizeBytes, records, world.nowNanos() / World.MILLISECOND, id, epoch, nextSequence);
    nextSequence += records;
    return batch;
  }

  private void reconnect() {
    connection.isBroken = true;
    connection.arrivesLate = world.strikes(2);
    boolean isTagged = nodes.getFirst().transit != null && world.below(2) == 0;
    SimulatedHost node = isTagged ? nodes.get(world.below(nodes.size())) : leader();
    connection = new Connection(node, connection.number + 1);
    connection.isTagged = isTagged;
  }

  /// Whom some node takes for the writer.
  private SimulatedHost leader() {
    SimulatedHost asked = nodes.get(world.below(nodes.size()));
    PartitionRecord record = asked.isUp() ? asked.metadata().partition(partition) : null;
    return record == null ? asked : nodes.get(record.last().writer().node().value() - 1);
  }

  private void resend() {
    mustResend = false;
    reconnect();
    unacked.forEach(this::send);
  }

  private void send(Unacked batch) {
    Connection used = connection;
    long delay = 1L + world.below((int) NETWORK_NANOS_MAX);
    // One connection keeps its order.
    used.lastArrivalNanos = Math.max(used.lastArrivalNanos + 1, world.nowNanos() + delay);
    world.after(used.lastArrivalNanos - world.nowNanos(), () -> arrive(used, batch));
    awaitAnswer(used, batch);
  }

  private void awaitAnswer(Connection used, Unacked batch) {
    world.after(
        TIMEOUT_NANOS,
        () -> {
          if (used == connection && unacked.contains(batch)) {
            mustResend = true;
          }
        });
  }

  private void arrive(Connection used, Unacked batch) {
    SimulatedHost node = used.node;
    if (used.isGone || used.nodeLife != node.life() || !node.isUp()) {
      failed(used); // The process at the other end is gone.
      return;
    }
    if (used.isBroken) {
      if (!used.arrivesLate) {
        return;
      }
      world.count(ClusterFault.REQUEST_LATE);
    }
    SimulatedHost.Request request =
        new SimulatedHost.Request(
            batch.content,
            batch.batch,
            used.number,
            new AppendRole.Plain(),
            answer -> answered(used, batch, answer));
    node.inThisLife(
            used.isTagged
                ? () -> node.writing.relay(partition, request, nodes)
                : () -> node.writing.append(partition, request))
        .run();
  }

  /// Nobody is at the other end: nothing more arrives over this connection.
  private void failed(Connection used) {
    used.isGone = true;
    if (used == connection) {
      mustResend = true;
    }
  }

  private void answered(Connection used, Unacked batch, Answer answer) {
    if (world.strikes(80)) {
      world.count(ClusterFault.REPLY_LOST);
      return;
    }
    world.soon(NETWORK_NANOS_MAX, () -> hear(used, batch, answer));
  }

  private void hear(Connection used, Unacked batch, Answer answer) {
    if (used != connection) {
      return;
    }
    switch (answer) {
      case Answer.Acked acked -> unacked.remove(batch);
      case Answer.Refused(AppendRefusal reason) when reason == AppendRefusal.UNKNOWN_PRODUCER -> {
        // Once, as the first refusal of a round: the time limit sees to the rest.
        if (!used.hasRepeated) {
          used.hasRepeated = true;
          unacked.forEach(this::send);
        }
      }
      case Answer.Refused refused -> {
        mustResend = true;
        if (refused.reason() == AppendRefusal.OUT_OF_ORDER_SEQUENCE) {
          beginAnewAfterLoss(used.node);
        }
      }
      case Answer.Unknown _, Answer.NotVerified _ -> mustResend = true;
    }
  }
}
