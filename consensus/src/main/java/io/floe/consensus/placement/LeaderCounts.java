package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How many partitions each registered node leads, after the moves that a planner has decided.
///
/// Internal partitions are counted separately. They do not return to a node after its restart, so
/// in a common count the users' partitions would all go there in their place. Below feature level
/// 12 the count is common, because an older release would move those leaders back.
///
/// Thread-safety: none.
final class LeaderCounts {
  private final TreeMap<NodeId, Integer> ofUsers = new TreeMap<>();
  private final TreeMap<NodeId, Integer> internal = new TreeMap<>();
  private final Set<TopicId> internalTopics = new HashSet<>();

  LeaderCounts(MetadataState metadata) {
    for (NodeRecord node : metadata.nodes()) {
      ofUsers.put(node.id(), metadata.load(node.id()).leaders());
      internal.put(node.id(), 0);
    }
    if (metadata.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_5)) {
      separate(metadata.topic(TopicNames.GROUP_OFFSETS));
      separate(metadata.topic(TopicId.TRANSACTION_STATE));
      separate(metadata.topic(TopicId.SHARE_GROUP_STATE));
    }
  }

  private void separate(@Nullable TopicRecord topic) {
    if (topic == null) {
      return;
    }
    internalTopics.add(topic.id());
    for (PartitionRecord partition : topic.partitions()) {
      NodeId writer = partition.last().writer().node();
      add(ofUsers, writer, -1);
      add(internal, writer, 1);
    }
  }

  /// The counts that balancing evens out. They follow later moves.
  SortedMap<NodeId, Integer> ofUsers() {
    return Collections.unmodifiableSortedMap(ofUsers);
  }

  /// The node's leaders that count together with those of the topic.
  int of(NodeId node, TopicId topic) {
    return countsOf(topic).getOrDefault(node, 0);
  }

  void move(TopicId topic, NodeId from, NodeId to) {
    add(countsOf(topic), from, -1);
    add(countsOf(topic), to, 1);
  }

  private Map<NodeId, Integer> countsOf(TopicId topic) {
    return internalTopics.contains(topic) ? internal : ofUsers;
  }

  private static void add(Map<NodeId, Integer> counts, NodeId node, int change) {
    counts.computeIfPresent(node, (_, count) -> count + change);
  }
}
