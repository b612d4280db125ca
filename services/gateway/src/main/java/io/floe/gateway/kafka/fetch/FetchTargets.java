package io.floe.gateway.kafka.fetch;

import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.log.RackTraffic;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Isolation;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/// Decides where one part of a fetch is read: from the local writer, from a local follower, or on a
/// node that is nearer to the client (KIP-392).
///
/// If the writer is in another rack than the client, the client is sent to a live follower in its
/// rack that can serve the requested record. A follower serves what it knows to be committed. A
/// follower that is behind the client, has no leader, or has not advanced for a while sends the
/// client back with NOT_LEADER_OR_FOLLOWER.
///
/// Older clients leave a follower only on OFFSET_OUT_OF_RANGE. That error is a last resort: a
/// client that was not redirected, or whose redirect expires during the fetch, resets its position.
/// Only an older client that knows the current leader epoch gets it.
///
/// Thread-safety: any thread.
final class FetchTargets {
  /// First version with topic ids instead of names.
  private static final short TOPIC_ID_SINCE = 13;

  /// First version in which a client can be sent to a replica.
  static final short FOLLOWER_SINCE = 11;

  /// Clients that send this version (Java since 3.5, librdkafka since 2.5) leave a follower on
  /// NOT_LEADER_OR_FOLLOWER.
  private static final short LEAVES_FOLLOWER_SINCE = 15;

  private static final int UNCHECKED_EPOCH = -1;

  /// A replica whose end does not move may be cut off from its writer without knowing.
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Log log;
  private final Partitions partitions;
  private final ReturnedReaders returned = new ReturnedReaders();
  private final LongAdder crossRackBytes = new LongAdder();

  FetchTargets(Log log, Partitions partitions) {
    this.log = log;
    this.partitions = partitions;
  }

  /// What becomes of a part.
  sealed interface Target {

    /// The writer is here.
    record Writer(PartitionLog log) implements Target {}

    /// A replica is here.
    ///
    /// @param whenStuck what the client hears at the end of a replica that cannot go on
    record Follower(PartitionLog log, boolean isStuck, Refused whenStuck) implements Target {}

    /// The client should ask that node.
    record Redirect(PartitionLog log, NodeId node) implements Target {}

    record Refused(Errors error, Lookup.@Nullable NotServed hint) implements Target {}
  }

  Target of(Call<FetchRequest> call, FetchPart part) {
    short version = call.version();
    boolean isById = version >= TOPIC_ID_SINCE;
    String rack = call.request().data().rackId();
    call.rights().refresh(log);
    Lookup lookup =
        isById
            ? partitions.find(call, part.topicId(), part.index())
            : partitions.find(call, part.topicName(), part.index());
    return switch (lookup) {
      case Lookup.Served(PartitionLog served, var _, PartitionRecord partition) -> {
        Errors error = Partitions.checkEpoch(part.clientEpoch(), served.epoch());
        if (error != Errors.NONE) {
          boolean isFenced = error == Errors.FENCED_LEADER_EPOCH;
          yield new Target.Refused(error, isFenced ? partitions.fencedEpoch(served) : null);
        }
        NodeId nearer =
            version < FOLLOWER_SINCE || rack.isEmpty() || isUnstable(call, served, part)
                ? null
                : nearer(served, partition, part, rack, call.listener());
        yield nearer == null || hasReturned(call, served, partition, part.offset())
            ? new Target.Writer(served)
            : new Target.Redirect(served, nearer);
      }
      case Lookup.NotServed not -> {
        Target.Follower replica =
            not.error() == Errors.NOT_LEADER_OR_FOLLOWER && version >= FOLLOWER_SINCE
                ? follower(call, part, isById, rack, not)
                : null;
        yield replica == null ? new Target.Refused(not.error(), not) : replica;
      }
    };
  }

  /// Notes that a response sends the client to a follower.
  void redirected(Call<FetchRequest> call, PartitionLog served, long offset) {
    PartitionRecord partition = log.metadata().partition(served.id());
    if (partition != null && isEvicted(partition, offset)) {
      returned.redirected(call.exchange().connectionNumber(), served.id(), offset);
    }
  }

  private boolean hasReturned(
      Call<FetchRequest> call, PartitionLog served, PartitionRecord partition, long offset) {
    return isEvicted(partition, offset)
        && returned.hasReturned(
            call.exchange().connectionNumber(), served.id(), offset, System.nanoTime());
  }

  private static boolean isEvicted(PartitionRecord partition, long offset) {
    SegmentRecord entry = partition.entryAt(offset);
    return entry != null && entry.isEvicted();
  }

  /// Counts records that a response takes, also by rack if the client has named one.
  void countSent(Call<FetchRequest> call, PartitionLog from, int sizeBytes) {
    from.countDelivered(sizeBytes);
    String rack = call.request().data().rackId();
    NodeRecord self = rack.isEmpty() ? null : log.metadata().node(log.nodeId());
    if (self != null && self.rack() != null) {
      boolean crosses = self.isOutsideRack(rack);
      from.countByRack(RackTraffic.FETCH, crosses, sizeBytes);
      crossRackBytes.add(crosses ? sizeBytes : 0);
    }
  }

  long crossRackBytes() {
    return crossRackBytes.sum();
  }

  /// -1 if the partition was deleted.
  long openSegmentBase(PartitionLog served) {
    PartitionRecord partition = log.metadata().partition(served.id());
    return partition == null ? -1 : partition.last().baseOffset();
  }

  /// Whether a mirror writes the partition, or has until its promotion.
  boolean isOfMirror(PartitionLog served) {
    return log.metadata().mirrors().topics().containsKey(served.id().topic());
  }

  /// Whether a read from this offset needs the object store, and may be left to a later fetch. That
  /// of a damaged object may not: no failure is cached, so a busy client would never see it.
  boolean isDeferrable(PartitionLog served, long offset) {
    PartitionRecord partition = log.metadata().partition(served.id());
    SegmentRecord entry = partition == null ? null : partition.entryAt(offset);
    return entry != null && entry.isEvicted() && entry.sealed().hasIntactObject();
  }

  /// A follower has the records of an open transaction too, but must not serve them. It would send
  /// the client back as soon as it seems stuck.
  private static boolean isUnstable(Call<FetchRequest> call, PartitionLog served, FetchPart part) {
    if (ReadLimits.isolation(call.request().data().isolationLevel()) != Isolation.READ_COMMITTED) {
      return false;
    }
    return part.offset() < served.highWatermark() && part.offset() >= served.lastStableOffset();
  }

  private @Nullable NodeId nearer(
      PartitionLog served,
      PartitionRecord partition,
      FetchPart part,
      String rack,
      String listener) {
    MetadataState state = log.metadata();
    NodeRecord self = state.node(log.nodeId());
    if (self != null && rack.equals(self.rack())) {
      return null;
    }
    for (NodeId holder : served.holders(part.offset())) {
      NodeRecord node = state.node(holder);
      // Clients ask only nodes that the metadata lists as replicas, and not as offline.
      if (node != null
          && rack.equals(node.rack())
          && node.hasListener(listener)
          && Topology.liveReplicas(log, state, partition).contains(holder.value())) {
        return holder;
      }
    }
    return null;
  }

  private Target.@Nullable Follower follower(
      Call<FetchRequest> call, FetchPart part, boolean isById, String rack, Lookup.NotServed not) {
    MetadataState state = log.metadata();
    TopicRecord topic =
        isById ? state.topic(Topology.topicId(part.topicId())) : state.topic(part.topicName());
    PartitionReplica replica =
        topic == null
            ? null
            : log.replica(call.caller(), new PartitionId(topic.id(), part.index()));
    if (replica == null) {
      return null;
    }
    boolean knowsLeader = part.clientEpoch() == replica.log().epoch();
    if (!knowsLeader && (part.clientEpoch() != UNCHECKED_EPOCH || rack.isEmpty())) {
      return null;
    }
    boolean isStuck = not.leader() == null || replica.quietNanos() > QUIET_NANOS;
    return new Target.Follower(
        replica.log(),
        isStuck,
        knowsLeader && call.version() < LEAVES_FOLLOWER_SINCE
            ? new Target.Refused(Errors.OFFSET_OUT_OF_RANGE, null)
            : new Target.Refused(not.error(), not));
  }
}
