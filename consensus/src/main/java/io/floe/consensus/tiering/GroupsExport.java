package io.floe.consensus.tiering;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.group.GroupExports;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects the progress of all groups from their coordinators, for one restore point.
///
/// Thread-safety: none.
record GroupsExport(Catalog catalog, TieringHost host, PartitionLeaders leaders) {
  /// A partition whose coordinator does not answer keeps what the previous point has.
  ///
  /// @param behind gets those partitions
  GroupExports run(boolean withShareStates, Set<PartitionId> behind) throws TieringException {
    MetadataState state = host.metadata();
    List<PartitionId> left = new ArrayList<>();
    addPartitions(state.topic(TopicNames.GROUP_OFFSETS), left);
    if (withShareStates) {
      addPartitions(state.topic(TopicId.SHARE_GROUP_STATE), left);
    }
    GroupExports exports = new GroupExports(new TreeMap<>(), new TreeMap<>());
    long beganMillis = host.nowMillis();
    long windowMillis = PointFlush.windowMillis(0);
    while (!left.isEmpty() && !PointWriter.hasPassed(windowMillis, beganMillis, host.nowMillis())) {
      for (PartitionId id : List.copyOf(left)) {
        byte[] exported = leaders.groupOffsets(id);
        if (exported != null) {
          topicOf(exports, id).put(id.index(), exported);
          left.remove(id);
        }
      }
      if (!left.isEmpty()) {
        leaders.pause();
      }
    }
    GroupExports earlier = left.isEmpty() ? null : ofPreviousPoint(state);
    if (earlier != null) {
      for (PartitionId id : left) {
        topicOf(exports, id).computeIfAbsent(id.index(), topicOf(earlier, id)::get);
      }
    }
    behind.addAll(left);
    return exports;
  }

  private static void addPartitions(@Nullable TopicRecord topic, List<PartitionId> partitions) {
    if (topic != null) {
      topic.partitions().forEach(each -> partitions.add(new PartitionId(topic.id(), each.index())));
    }
  }

  private static Map<Integer, byte[]> topicOf(GroupExports exports, PartitionId id) {
    return id.topic().equals(TopicId.SHARE_GROUP_STATE) ? exports.shareStates() : exports.offsets();
  }

  /// Null if there is none, or the store has lost it: a new point is then needed all the more.
  private @Nullable GroupExports ofPreviousPoint(MetadataState state) throws TieringException {
    TieringState.Point previous = state.tiering().newest();
    try {
      return previous == null ? null : catalog.read(state.clusterId(), previous).groups();
    } catch (TieringException e) {
      if (e.isDamage()) {
        return null;
      }
      throw e;
    }
  }
}
