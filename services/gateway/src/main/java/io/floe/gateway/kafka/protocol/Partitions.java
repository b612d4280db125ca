package io.floe.gateway.kafka.protocol;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the partition that a request means, or the error that says why it cannot be served here. A
/// topic that the request may not use is denied, whether it exists or not.
///
/// Thread-safety: stateless.
public final class Partitions {
  /// The epoch of a client that does not check.
  private static final int ANY_EPOCH = -1;

  private static final Lookup DENIED = new Lookup.NotServed(Errors.TOPIC_AUTHORIZATION_FAILED);

  private final Log log;

  public Partitions(Log log) {
    this.log = log;
  }

  /// What was found.
  public sealed interface Lookup {
    default boolean isDenied() {
      return this instanceof NotServed not && not.error() == Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    /// The partition is served here.
    record Served(PartitionLog log, TopicRecord topic, PartitionRecord partition)
        implements Lookup {}

    /// It is not.
    ///
    /// @param leader who serves it, if this node knows
    /// @param leaderEpoch epoch of that leader
    /// @param isLeaderNew whether another node wrote the segment before
    /// @param vacancy set if the partition exists and no leader can be named
    record NotServed(
        Errors error,
        @Nullable NodeRecord leader,
        int leaderEpoch,
        boolean isLeaderNew,
        @Nullable Vacancy vacancy)
        implements Lookup {
      NotServed(Errors error) {
        this(error, null, -1, false, null);
      }
    }
  }

  public Lookup find(Call<?> call, String topicName, int index) {
    if (!call.rights().mayUseTopic(topicName)) {
      return DENIED;
    }
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(topicName);
    return topic == null
        ? new Lookup.NotServed(Errors.UNKNOWN_TOPIC_OR_PARTITION)
        : find(call.caller(), state, topic, index);
  }

  public Lookup find(Call<?> call, Uuid topicId, int index) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(Topology.topicId(topicId));
    if (topic == null) {
      return new Lookup.NotServed(Errors.UNKNOWN_TOPIC_ID);
    }
    return call.rights().mayUseTopic(topic.name())
        ? find(call.caller(), state, topic, index)
        : DENIED;
  }

  private Lookup find(Caller caller, MetadataState state, TopicRecord topic, int index) {
    PartitionRecord partition = topic.partition(index);
    if (partition == null) {
      return new Lookup.NotServed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    PartitionId id = new PartitionId(topic.id(), index);
    PartitionLog served = log.partition(caller, id);
    if (served == null) {
      return notLeader(state, id);
    }
    return new Lookup.Served(served, topic, partition);
  }

  /// Where to go instead; nowhere yet while no node writes the partition.
  public Lookup.NotServed notLeader(MetadataState state, PartitionId id) {
    Errors error = Errors.NOT_LEADER_OR_FOLLOWER;
    PartitionRecord partition = state.partition(id);
    if (partition == null) {
      return new Lookup.NotServed(error);
    }
    NodeRecord leader = Topology.leader(log, state, partition);
    int epoch = partition.last().epoch();
    return leader == null || leader.id().equals(log.nodeId())
        ? new Lookup.NotServed(error, null, -1, false, new Vacancy(id, epoch))
        : new Lookup.NotServed(error, leader, epoch, isLeaderNew(partition), null);
  }

  /// Names this node and its epoch to a client that knows only an older epoch (KIP-951).
  public Lookup.NotServed fencedEpoch(PartitionLog served) {
    NodeRecord self = log.metadata().node(log.nodeId());
    return new Lookup.NotServed(Errors.FENCED_LEADER_EPOCH, self, served.epoch(), true, null);
  }

  private static boolean isLeaderNew(PartitionRecord partition) {
    int before = partition.chain().size() - 2;
    return before >= 0
        && !partition.chain().get(before).writer().node().equals(partition.last().writer().node());
  }

  /// A client with older metadata must refresh it, one with newer must wait for us.
  public static Errors checkEpoch(int clientEpoch, int ourEpoch) {
    if (clientEpoch == ANY_EPOCH || clientEpoch == ourEpoch) {
      return Errors.NONE;
    }
    return clientEpoch < ourEpoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
  }
}
