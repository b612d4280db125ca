package io.floe.model.metadata;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.List;

/// Kafka's two replication throttles (KIP-73). A topic lists the throttled replicas, and a node has
/// one rate for all of them. They limit the copying of sealed segments. Appends are never
/// throttled, just as Kafka never throttles an in-sync replica.
public enum ReplicationThrottle {
  /// What a node sends.
  LEADER("leader", "send"),
  /// What a node receives.
  FOLLOWER("follower", "receive");

  /// The rate of a replica that is not throttled.
  public static final long UNLIMITED = Long.MAX_VALUE;

  @SuppressWarnings("ImmutableEnumChecker") // Its list of words is immutable.
  private final TopicConfig replicas;

  @SuppressWarnings("ImmutableEnumChecker")
  private final TopicConfig rate;

  ReplicationThrottle(String side, String verb) {
    String prefix = side + ".replication.throttled.";
    replicas =
        TopicConfig.word(
            prefix + "replicas",
            FeatureLevel.TOPIC_SETTINGS,
            TopicConfig.ValueType.LIST,
            "",
            List.of(),
            "Replicas, as PARTITION:NODE or *, that %s sealed segments at their node's %srate."
                .formatted(verb, prefix));
    rate =
        TopicConfig.number(
            prefix + "rate",
            FeatureLevel.CLUSTER_SETTINGS,
            TopicConfig.ValueType.LONG,
            UNLIMITED,
            0,
            Long.MAX_VALUE,
            "Bytes per second that a node may %s for the replicas in topics' %sreplicas."
                .formatted(verb, prefix));
  }

  /// The topic setting.
  public TopicConfig replicas() {
    return replicas;
  }

  /// The broker setting.
  public TopicConfig rate() {
    return rate;
  }

  /// Whether the topic throttles any replica in either direction.
  public static boolean isUsedBy(TopicRecord topic) {
    return !topic.config(LEADER.replicas).isEmpty() || !topic.config(FOLLOWER.replicas).isEmpty();
  }

  /// Whether a throttle may slow a copy from one of the sources to the target.
  public static boolean limits(
      MetadataState state, PartitionId id, List<NodeId> sources, NodeId target) {
    return FOLLOWER.bytesPerSecond(state, target, id) != UNLIMITED
        || sources.stream().anyMatch(node -> LEADER.bytesPerSecond(state, node, id) != UNLIMITED);
  }

  /// The bytes per second that a node's throttled replicas share; at least 1.
  public long bytesPerSecond(MetadataState state, NodeId node) {
    return Math.max(1, Long.parseLong(state.brokerSettings().value(node, rate)));
  }

  /// The node's rate if its replica of the partition is throttled, and otherwise [#UNLIMITED].
  ///
  /// During a reassignment both lists count for both directions. Tools list the present replicas as
  /// leaders and the new ones as followers, but older segments may be on other nodes, so that a
  /// present replica has to receive them too.
  public long bytesPerSecond(MetadataState state, NodeId node, PartitionId id) {
    long bytesPerSecond = bytesPerSecond(state, node);
    TopicRecord topic = state.topic(id.topic());
    PartitionRecord partition = state.partition(id);
    if (bytesPerSecond == UNLIMITED || topic == null || partition == null) {
      return UNLIMITED;
    }
    boolean isThrottled =
        partition.assignment().isReassigning()
            ? LEADER.lists(topic, id, node) || FOLLOWER.lists(topic, id, node)
            : lists(topic, id, node);
    return isThrottled ? bytesPerSecond : UNLIMITED;
  }

  /// A list has up to 32,767 characters and is read for every fetch, so it is not split.
  private boolean lists(TopicRecord topic, PartitionId id, NodeId node) {
    String list = topic.config(replicas);
    long partition = -1;
    long number = 0;
    for (int i = 0; i <= list.length(); i++) {
      char next = i < list.length() ? list.charAt(i) : ',';
      if (next == ':') {
        partition = number;
        number = 0;
      } else if (next != ',') {
        // A number beyond any id stays beyond it.
        number = Math.min(number * 10 + (next - '0'), 1L << 32);
      } else if (partition == id.index() && number == node.value()) {
        return true;
      } else {
        partition = -1;
        number = 0;
      }
    }
    return list.equals("*");
  }
}
