package io.floe.gateway.kafka.fetch;

import io.floe.actors.log.LogService;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Where one part of a fetch is read: from the writer here, from a copy here, or on another node
/// that is nearer to the client (KIP-392).
///
/// A client that names its rack is sent to a live node of that rack whose copy has the record that
/// it wants, when the writer is in another rack. There a copy is read as far as it knows what is
/// committed. A copy that cannot go on (it is behind what the client has seen, its writer is away,
/// or it heard nothing for a while) answers OFFSET_OUT_OF_RANGE, which sends a client back to the
/// writer that chose the copy, and only such a one: to another client it would mean that its
/// position is lost. One that knows the present leader epoch asks a node that is not the leader on
/// purpose; one that checks no epoch hears "not leader" instead.
///
/// Thread-safety: stateless.
final class FetchTargets {
  /// First version in which a client can be sent to a copy.
  static final short COPY_SINCE = 11;

  private static final int UNCHECKED_EPOCH = -1;

  /// A copy whose end does not move may be cut off from its writer without knowing.
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LogService log;
  private final Partitions partitions;

  FetchTargets(LogService log, Partitions partitions) {
    this.log = log;
    this.partitions = partitions;
  }

  /// What becomes of a part.
  sealed interface Target {

    /// The writer is here.
    record Writer(PartitionLog log) implements Target {}

    /// A copy is here.
    ///
    /// @param whenStuck what the client hears at the end of a copy that cannot go on
    record Copy(PartitionLog log, boolean isStuck, Refused whenStuck) implements Target {}

    /// The client should ask that node.
    record Nearer(PartitionLog log, NodeId node) implements Target {}

    record Refused(Errors error, Lookup.@Nullable NotServed hint) implements Target {}
  }

  /// @param isById whether the part names its topic by id
  /// @param rack of the client; empty when it did not say
  Target of(FetchPart part, short version, boolean isById, String rack) {
    Lookup lookup =
        isById
            ? partitions.find(part.topicId(), part.index())
            : partitions.find(part.topicName(), part.index());
    return switch (lookup) {
      case Lookup.Served(PartitionLog served, var _, PartitionRecord partition) -> {
        Errors error = Partitions.checkEpoch(part.clientEpoch(), served.epoch());
        if (error != Errors.NONE) {
          yield new Target.Refused(error, null);
        }
        NodeId nearer =
            version < COPY_SINCE || rack.isEmpty() ? null : nearer(served, partition, part, rack);
        yield nearer == null ? new Target.Writer(served) : new Target.Nearer(served, nearer);
      }
      case Lookup.NotServed not -> {
        Target.Copy copy =
            not.error() == Errors.NOT_LEADER_OR_FOLLOWER && version >= COPY_SINCE
                ? copy(part, isById, rack, not)
                : null;
        yield copy == null ? new Target.Refused(not.error(), not) : copy;
      }
    };
  }

  private @Nullable NodeId nearer(
      PartitionLog served, PartitionRecord partition, FetchPart part, String rack) {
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
          && Topology.liveReplicas(log, state, partition).contains(holder.value())) {
        return holder;
      }
    }
    return null;
  }

  private Target.@Nullable Copy copy(
      FetchPart part, boolean isById, String rack, Lookup.NotServed not) {
    MetadataState state = log.metadata();
    TopicRecord topic =
        isById ? state.topic(Topology.topicId(part.topicId())) : state.topic(part.topicName());
    PartitionReplica copy =
        topic == null ? null : log.copy(new PartitionId(topic.id(), part.index()));
    if (copy == null) {
      return null;
    }
    boolean knowsLeader = part.clientEpoch() == copy.log().epoch();
    if (!knowsLeader && (part.clientEpoch() != UNCHECKED_EPOCH || rack.isEmpty())) {
      return null;
    }
    boolean isStuck = not.leader() == null || copy.quietNanos() > QUIET_NANOS;
    return new Target.Copy(
        copy.log(),
        isStuck,
        knowsLeader
            ? new Target.Refused(Errors.OFFSET_OUT_OF_RANGE, null)
            : new Target.Refused(not.error(), not));
  }
}
