package io.floe.mirror.verify;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetQuery;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.core.AclPlan;
import io.floe.mirror.core.MirrorRules;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.source.Source;
import io.floe.mirror.source.SourceGroups;
import io.floe.mirror.sync.AclCopier;
import io.floe.mirror.sync.GroupCopier;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares partition counts, settings, group offsets and ACLs with the source. They are copied at
/// intervals, so the caller repeats a comparison that finds a difference.
///
/// Thread-safety: none; it blocks.
final class MetadataComparison {
  private final LocalCluster cluster;
  private final Source source;
  private final String mirrorName;
  private final List<MirrorTopic> topics;

  /// A running group never stands still, so a copy that has reached an earlier reading is right.
  private final Map<String, Map<GroupPartition, CommittedOffset>> firstReadings = new HashMap<>();

  MetadataComparison(
      LocalCluster cluster, Source source, String mirrorName, List<MirrorTopic> topics) {
    this.cluster = cluster;
    this.source = source;
    this.mirrorName = mirrorName;
    this.topics = topics;
  }

  @Nullable String difference() {
    MetadataState state = cluster.metadata();
    Mirror mirror = cluster.mirror(mirrorName);
    Set<String> names = topics.stream().map(MirrorTopic::name).collect(Collectors.toSet());
    String difference = ofTopics(state, names);
    if (difference != null) {
      return difference;
    }
    SourceGroups.Listing groups =
        source.groups().list(mirror.spec().groupFilter(), AclCopier.topicNames(state, mirror));
    if (!groups.failures().isEmpty()) {
      throw new MirrorException(
          MirrorException.Reason.SOURCE_UNUSABLE, groups.failures().getFirst());
    }
    difference = ofGroups(groups.offsetsIn(names), state);
    if (difference != null || !mirror.spec().copiesAcls()) {
      return difference;
    }
    List<AclPlan.Step> steps =
        AclCopier.plan(state, mirror, source, groups.offsets().keySet())
            .steps(state.security().acls(), mirror.acls());
    if (steps.isEmpty()) {
      return null;
    }
    AclPlan.Step first = steps.getFirst();
    return first.added().isEmpty()
        ? "only this cluster has " + first.removed().getFirst()
        : "only the source has " + first.added().getFirst();
  }

  private @Nullable String ofTopics(MetadataState state, Set<String> names) {
    Map<String, Source.Topic> found = source.describe(names).values();
    var settings = source.settings(names).values();
    for (MirrorTopic topic : topics) {
      TopicRecord record = state.topic(topic.id());
      Source.Topic theirs = found.get(topic.name());
      var values = settings.get(topic.name());
      if (record == null || theirs == null || values == null) {
        throw new MirrorException(
            MirrorException.Reason.SOURCE_UNUSABLE,
            "the settings of topic " + topic.name() + " cannot be read");
      }
      String difference =
          theirs.partitions() == record.partitions().size()
              ? SettingsPlan.of(values, state.featureLevel(), MirrorRules.SAFE).difference(record)
              : "it has %s partitions at the source and %s here"
                  .formatted(theirs.partitions(), record.partitions().size());
      if (difference != null) {
        return "topic " + topic.name() + ": " + difference;
      }
    }
    return null;
  }

  private @Nullable String ofGroups(
      Map<String, Map<GroupPartition, CommittedOffset>> groups, MetadataState state) {
    ToLongFunction<GroupPartition> ends = GroupCopier.ends(state, cluster.progress(mirrorName));
    Map<String, Map<GroupPartition, CommittedOffset>> expected = new TreeMap<>();
    groups.forEach((group, offsets) -> expected.put(group, GroupCopier.clamped(offsets, ends)));
    expected.forEach(firstReadings::putIfAbsent);
    for (var group : expected.entrySet()) {
      Map<GroupPartition, CommittedOffset> here;
      try {
        here =
            LocalCluster.await(
                cluster.node().groups().committed(Caller.NODE, OffsetQuery.all(group.getKey())));
      } catch (CompletionException e) {
        return "the offsets of group " + group.getKey() + " cannot be read here: " + e.getMessage();
      }
      for (var wanted : group.getValue().entrySet()) {
        CommittedOffset ours = here.get(wanted.getKey());
        CommittedOffset first =
            firstReadings
                .getOrDefault(group.getKey(), Map.of())
                .getOrDefault(wanted.getKey(), wanted.getValue());
        boolean isBetween =
            ours != null
                && first.offset() <= ours.offset()
                && ours.offset() < wanted.getValue().offset();
        if (!wanted.getValue().equals(ours) && !isBetween) {
          return "group %s is at offset %s of %s at the source, and %s here"
              .formatted(
                  group.getKey(),
                  wanted.getValue().offset(),
                  wanted.getKey(),
                  ours == null ? "has none" : "at " + ours.offset());
        }
      }
    }
    return null;
  }
}
