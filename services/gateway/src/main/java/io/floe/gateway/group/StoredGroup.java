package io.floe.gateway.group;

import io.floe.api.group.GroupDescription.Member;
import io.floe.api.group.GroupPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What the coordinator holds about a group, limited to the partitions that exist.
///
/// @param offsets committed offsets by topic and partition. A topic that is only assigned has an
///   empty map
/// @param share null unless it is a share group, whose offsets are its start offsets
record StoredGroup(
    Roster roster,
    SortedMap<String, SortedMap<Integer, Long>> offsets,
    @Nullable ShareProgress share) {

  /// A group without its offsets.
  ///
  /// @param subscriptions the topics whose offsets must not be deleted; null for all
  record Roster(
      String id,
      String type,
      String state,
      @Nullable String assignor,
      List<Member> members,
      @Nullable Set<String> subscriptions) {}

  /// The offsets in a topic from which the lag is measured.
  Map<Integer, Long> positions(String topic) {
    Map<Integer, Long> committed = offsets.getOrDefault(topic, Collections.emptySortedMap());
    if (share == null || share.expectedStarts().isEmpty()) {
      return committed;
    }
    Map<Integer, Long> all = new HashMap<>(committed);
    share
        .expectedStarts()
        .forEach(
            (partition, offset) -> {
              if (partition.topic().equals(topic) && offset != ShareProgress.NOT_FOUND) {
                all.put(partition.index(), offset);
              }
            });
    return all;
  }

  @Nullable Long committed(GroupPartition partition) {
    Map<Integer, Long> ofTopic = offsets.get(partition.topic());
    return ofTopic == null ? null : ofTopic.get(partition.index());
  }
}
