package io.floe.simulation.cluster.writer;

import io.floe.consensus.replication.core.FollowerEffects;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSender;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.StubLog;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The simulator's shell of one [FollowerSender] of a [WriterShell].
final class FollowerShell implements FollowerEffects {
  private final WriterShell writer;
  private final SimulatedHost node;
  private final World<ClusterFault> world;
  private final SegmentDescription segment;
  final int index;
  final ReplicaId follower;
  final FollowerSender core;

  /// What it had acked before it rejoined with less; -1 when it did not.
  long endBeforeRejoining = -1;

  /// How long the frames behind a full channel are reported as in transit.
  private final long backlogNanos;

  private long backlogEndNanos;

  /// The end of everything that was ever sent.
  private long sentEnd;

  FollowerShell(WriterShell writer, int index) {
    this.writer = writer;
    node = writer.node;
    world = writer.world;
    segment = writer.segment;
    this.index = index;
    follower = segment.replicas().get(index);
    FollowerSettings settings =
        node.hasProductionSettings() ? FollowerSettings.DEFAULT : WriterShell.FOLLOWERS;
    core = new FollowerSender(segment.id(), segment.baseOffset(), follower, settings);
    backlogNanos = 3 * settings.resendNanos();
  }

  void tick(long nowNanos) {
    step(new FollowerEvent.Tick(nowNanos, world.nowNanos() < backlogEndNanos ? backlogNanos : 0));
  }

  void step(FollowerEvent event) {
    core.step(event, this);
  }

  @Override
  public void send(long fromOffset, int maxBytes) {
    node.later(() -> offer(fromOffset, maxBytes));
  }

  private void offer(long fromOffset, int maxBytes) {
    if (world.strikes(80)) {
      world.count(ClusterFault.CHANNEL_FULL);
      backlogEndNanos = world.nowNanos() + backlogNanos;
      step(new FollowerEvent.NotSent());
      world.soon(5 * World.MILLISECOND, node.inThisLife(() -> step(new FollowerEvent.Writable())));
      return;
    }
    if (node.store().file(segment.id()) == null) {
      // A node that lags behind the metadata hears of the deletion with this on the way.
      step(new FollowerEvent.NotSent());
      return;
    }
    if (writer.stubs == null || !isInOtherRack()) {
      offerBatches(fromOffset, maxBytes);
      return;
    }
    StubLog.Frame<StoredBatch> frame = writer.stubs.plan(fromOffset, maxBytes, sentEnd);
    Objects.requireNonNull(node.transit).sent(frame.route());
    if (frame.route() == Route.STORE) {
      offerStubs(frame);
    } else {
      offerBatches(fromOffset, frame.sizeBytes());
    }
  }

  private boolean isInOtherRack() {
    NodeRecord own = node.metadata().node(node.nodeId());
    NodeRecord other = node.metadata().node(follower.node());
    return own != null && other != null && own.isOutsideRack(other.rack());
  }

  private void offerStubs(StubLog.Frame<StoredBatch> frame) {
    ReplicationMessage.AppendStubs message =
        frame.header(segment.id(), segment.epoch(), writer.core.highWatermark());
    Append header = message.frame();
    ClusterHistory.check(
        header.baseOffset() >= sentEnd, "P4 BoundedWaits", "%s is repeated with stubs", header);
    List<StoredBatch> batches =
        frame.stubs().stream().map(each -> Objects.requireNonNull(each.stub())).toList();
    for (StoredBatch batch : batches) {
      Objects.requireNonNull(node.transit).checkStub(message.block(), batch.content());
    }
    node.send(follower.node().value(), message, new Payload(batches, null));
    sent(header.baseOffset(), header.endOffset(), frame.sizeBytes());
  }

  private void sent(long fromOffset, long endOffset, int sizeBytes) {
    sentEnd = Math.max(sentEnd, endOffset);
    step(new FollowerEvent.Sent(fromOffset, endOffset, sizeBytes));
  }

  private void offerBatches(long fromOffset, int maxBytes) {
    int first = writer.file.countTo(fromOffset);
    List<StoredBatch> batches = new ArrayList<>();
    int bytes = 0;
    for (StoredBatch batch : writer.file.batches.subList(first, writer.file.batches.size())) {
      if (!batches.isEmpty() && bytes + batch.info().sizeBytes() > maxBytes) {
        break;
      }
      batches.add(batch);
      bytes += batch.info().sizeBytes();
    }
    if (batches.isEmpty() || writer.file.endOf(first) != fromOffset) {
      step(new FollowerEvent.NotSent());
      return;
    }
    long next = batches.getLast().endOffset();
    node.send(
        follower.node().value(),
        new Append(
            segment.id(),
            segment.epoch(),
            fromOffset,
            next,
            writer.file.digestOf(first),
            writer.file.digestOf(first + batches.size()),
            writer.core.highWatermark()),
        new Payload(batches, null));
    sent(fromOffset, next, bytes);
  }

  @Override
  public void askStatus() {
    node.send(
        follower.node().value(),
        new ReplicationMessage.AskStatus(segment.id(), segment.epoch()),
        Payload.NONE);
  }

  @Override
  public void sendHighWatermark(long highWatermark) {
    node.send(
        follower.node().value(),
        new ReplicationMessage.HighWatermarks(
            List.of(new ReplicationMessage.HighWatermark(segment.id(), highWatermark))),
        Payload.NONE);
  }

  @Override
  public void durableEnd(long endOffset) {
    tell(new WriterEvent.DurableEnd(segment.id(), index, endOffset));
  }

  @Override
  public void rejoined(long endOffset, long doubtEnd) {
    tell(new WriterEvent.ReplicaRejoined(segment.id(), index, endOffset, doubtEnd));
  }

  @Override
  public void fenced(long attempt) {
    tell(new WriterEvent.FencedBy(segment.id(), index, attempt));
  }

  @Override
  public void lagging(boolean isLagging) {
    if (isLagging) {
      world.count(ClusterFault.LAGGARD);
    }
    tell(new WriterEvent.Lagging(segment.id(), index, isLagging));
  }

  private void tell(WriterEvent event) {
    writer.rolls.followerReported(event);
    node.later(() -> writer.step(event));
  }
}
