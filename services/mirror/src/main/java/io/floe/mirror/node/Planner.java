package io.floe.mirror.node;

import io.floe.api.mirror.MirrorException;
import io.floe.api.mirror.MirrorPlan;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.core.AclPlan;
import io.floe.mirror.core.MirrorRules;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.source.Source;
import io.floe.mirror.source.SourceGroups;
import io.floe.mirror.sync.GroupCopier;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds out what a mirror would copy, and names every right that it lacks.
final class Planner {
  private Planner() {}

  /// Errors: [MirrorException].
  static MirrorPlan plan(
      LocalCluster cluster,
      String mirror,
      MirrorSpec spec,
      int replicationFactor,
      Source source,
      boolean isDryRun) {
    MetadataState state = cluster.metadata();
    String clusterId = source.clusterId();
    if (clusterId.equals(state.clusterId())) {
      throw new MirrorException(
          MirrorException.Reason.INVALID_MIRROR, "the source is this cluster");
    }
    List<String> names = source.topicNames(spec.topicFilter());
    Source.Found<Source.Topic> topics = source.describe(names);
    var settings = source.settings(topics.values().keySet());
    SourceGroups.Listing groups = source.groups().list(spec.groupFilter(), Set.copyOf(names));
    requireNone(
        Stream.of(
                topics.failures().values().stream(),
                topics.values().entrySet().stream()
                    .filter(each -> !each.getValue().isReadable())
                    .map(each -> "the source's user needs Read on topic " + each.getKey()),
                settings.failures().values().stream(),
                groups.failures().stream())
            .flatMap(Function.identity())
            .toList());
    Map<String, Integer> counts = new TreeMap<>();
    topics.values().forEach((name, topic) -> counts.put(name, topic.partitions()));
    var starts = source.offsets(counts, Source.Bound.START);
    var ends = source.offsets(counts, Source.Bound.END);
    Map<String, Long> sizes = source.sizes(counts);
    SortedSet<String> groupNames = groups.names(Set.copyOf(names));
    List<String> warnings = leftBehind(state, mirror, spec);
    warnings.addAll(warnings(topics.values().values(), groupNames));
    TopicAdmission admission = new TopicAdmission(cluster, mirror, replicationFactor);
    List<MirrorPlan.Topic> planned = new ArrayList<>();
    counts.forEach(
        (name, partitions) -> {
          SortedMap<String, SettingsPlan.Setting> values =
              settings.values().getOrDefault(name, new TreeMap<>());
          SettingsPlan plan =
              SettingsPlan.of(values, state.featureLevel(), MirrorRules.SAFE)
                  .withTargets(counts::containsKey);
          List<Source.Position> first = starts.get(name);
          List<Source.Position> last = ends.get(name);
          boolean hasLeaders = first != null && last != null;
          String problem = admission.problem(name, partitions, plan);
          boolean isTiered = SettingsPlan.isTiered(values);
          if (isTiered && problem == null) {
            warnings.add(
                "topic "
                    + name
                    + " is tiered at the source, which does not tell its whole size; the copy has its remote"
                    + " records too, and is not tiered unless you set remote.storage.enable");
          }
          planned.add(
              new MirrorPlan.Topic(
                  name,
                  partitions,
                  first != null && last != null
                      ? offsets(source, name, Source.isFloe(values), first, last)
                      : 0,
                  isTiered ? null : sizes.get(name),
                  hasLeaders || problem != null
                      ? problem
                      : "a partition has no leader at the source",
                  plan.notCopied()));
        });
    warnings.addAll(new GroupCopier(cluster).tooLongMetadata(groups.offsets()).values());
    groups.notCopied().forEach(note -> warnings.add("not copied: " + note));
    String tooEarly =
        state.featureLevel().problem(FeatureLevel.RELEASE_0_4, "a copy of its start offsets");
    if (tooEarly != null) {
      for (String group : groups.shareGroupsIn(Set.copyOf(names)).keySet()) {
        groupNames.remove(group);
        warnings.add("not copied: share group " + group + ": " + tooEarly);
      }
    }
    AclPlan acls =
        spec.copiesAcls()
            ? AclPlan.of(source.acls(), names, groups.names(Set.copyOf(names)), spec.groupFilter())
            : null;
    if (acls != null) {
      acls.notCopied().forEach(note -> warnings.add("not copied: " + note));
    }
    return new MirrorPlan(
        isDryRun,
        clusterId,
        planned,
        List.copyOf(groupNames),
        acls == null ? null : acls.acls().size(),
        StatusView.bounded(warnings));
  }

  private static void requireNone(List<String> failures) {
    if (!failures.isEmpty()) {
      String more =
          failures.size() == 1 ? "" : " (and " + (failures.size() - 1) + " more problems)";
      throw new MirrorException(MirrorException.Reason.SOURCE_UNUSABLE, failures.getFirst() + more);
    }
  }

  /// What a change of the mirror no longer names, and does not undo.
  private static List<String> leftBehind(MetadataState state, String name, MirrorSpec spec) {
    List<String> warnings = new ArrayList<>();
    Predicate<String> matches = spec.topicFilter();
    for (MirrorTopic topic : state.mirrors().topicsOf(name)) {
      if (topic.isMirrored() && !matches.test(topic.name())) {
        warnings.add("topic " + topic.name() + ": " + StatusView.unmatched(topic));
      }
    }
    Mirror before = state.mirrors().mirrors().get(name);
    if (before != null && !spec.copiesAcls() && !before.acls().isEmpty()) {
      warnings.add("the ACLs that the mirror has added stay, and no longer follow the source");
    }
    if (before != null && !before.spec().groups().equals(spec.groups())) {
      warnings.add(
          "groups that no longer match keep their copied offsets, which no longer follow the source");
    }
    return warnings;
  }

  private static List<String> warnings(Collection<Source.Topic> topics, Set<String> groups) {
    List<String> warnings = new ArrayList<>();
    if (topics.isEmpty()) {
      warnings.add(
          "no topic matches; a pattern must match the whole name, and the source hides topics on which its user lacks Describe");
    } else if (groups.isEmpty()) {
      warnings.add(
          "no group has offsets in these topics; the source hides groups on which its user lacks Describe");
    }
    if (topics.stream().anyMatch(topic -> topic.id().equals(MirrorTopic.NO_ID))) {
      warnings.add(
          "the source has no topic ids, so a topic that is deleted and created again may go unnoticed");
    }
    return warnings;
  }

  /// Without the gaps that a restore has left in a Floe source.
  private static long offsets(
      Source source,
      String topic,
      boolean isFloe,
      List<Source.Position> starts,
      List<Source.Position> ends) {
    boolean mayHaveGaps =
        isFloe && ends.stream().anyMatch(end -> end.offset() >= MirrorLimits.JUMP_MIN);
    Map<Integer, OffsetGaps> gaps = mayHaveGaps ? source.gaps(topic) : Map.of();
    long offsets = 0;
    for (int index = 0; index < starts.size(); index++) {
      offsets +=
          gaps.getOrDefault(index, OffsetGaps.NONE)
              .count(starts.get(index).offset(), ends.get(index).offset());
    }
    return offsets;
  }
}
