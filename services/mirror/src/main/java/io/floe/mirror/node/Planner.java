package io.floe.mirror.node;

import io.floe.api.mirror.MirrorException;
import io.floe.api.mirror.MirrorPlan;
import io.floe.mirror.core.AclPlan;
import io.floe.mirror.core.MirrorRules;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.source.Source;
import io.floe.mirror.source.SourceGroups;
import io.floe.mirror.sync.TopicCopier;
import io.floe.model.metadata.MetadataState;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out what a mirror would copy, and names every right that it lacks.
final class Planner {
  private Planner() {}

  /// Errors: [MirrorException].
  static MirrorPlan plan(
      MetadataState state, String mirror, MirrorSpec spec, Source source, boolean isDryRun) {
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
    var ends = source.offsets(counts, Source.Bound.STABLE_END);
    Map<String, Long> sizes = source.sizes();
    Set<String> own =
        state.mirrors().topicsOf(mirror).stream()
            .map(MirrorTopic::name)
            .collect(Collectors.toSet());
    List<MirrorPlan.Topic> planned = new ArrayList<>();
    counts.forEach(
        (name, partitions) -> {
          boolean hasLeaders = starts.containsKey(name) && ends.containsKey(name);
          String problem = own.contains(name) ? null : TopicCopier.nameProblem(state, name);
          planned.add(
              new MirrorPlan.Topic(
                  name,
                  partitions,
                  hasLeaders ? sum(ends.get(name)) - sum(starts.get(name)) : 0,
                  sizes.get(name),
                  hasLeaders || problem != null
                      ? problem
                      : "a partition has no leader at the source",
                  SettingsPlan.of(
                          settings.values().getOrDefault(name, new TreeMap<>()),
                          state.featureLevel(),
                          MirrorRules.SAFE)
                      .notCopied()));
        });
    List<String> warnings = warnings(topics.values().values(), groups);
    AclPlan acls =
        spec.copiesAcls()
            ? AclPlan.of(source.acls(), names, groups.offsets().keySet(), spec.groupFilter())
            : null;
    if (acls != null) {
      acls.notCopied().forEach(note -> warnings.add("not copied: " + note));
    }
    return new MirrorPlan(
        isDryRun,
        clusterId,
        planned,
        List.copyOf(groups.offsets().keySet()),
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

  private static List<String> warnings(
      Collection<Source.Topic> topics, SourceGroups.Listing groups) {
    List<String> warnings = new ArrayList<>();
    if (topics.isEmpty()) {
      warnings.add(
          "no topic matches; a pattern must match the whole name, and the source hides topics on which its user lacks Describe");
    } else if (groups.offsets().isEmpty()) {
      warnings.add(
          "no group has offsets in these topics; the source hides groups on which its user lacks Describe");
    }
    if (topics.stream().anyMatch(topic -> topic.id().equals(MirrorTopic.NO_ID))) {
      warnings.add(
          "the source has no topic ids, so a topic that is deleted and created again may go unnoticed");
    }
    groups.shareGroups().forEach(group -> warnings.add("not copied: share group " + group));
    return warnings;
  }

  private static long sum(@Nullable List<Source.Position> positions) {
    return positions == null ? 0 : positions.stream().mapToLong(Source.Position::offset).sum();
  }
}
