package io.floe.mirror.sync;

import io.floe.api.mirror.MirrorException;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.core.MirrorRules;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.source.Source;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates the source's matching topics here, and follows their partitions and settings. A failed
/// or partial listing deletes nothing.
///
/// Thread-safety: none; every method blocks.
public final class TopicCopier {
  /// A broker with stale metadata must not fail a topic.
  private static final int PASSES_TO_FAIL = 3;

  private final LocalCluster cluster;
  private final int replicationFactor;
  private Map<TopicId, Integer> strikes = Map.of();

  /// What a pass has found.
  ///
  /// @param confirmed the mirroring topics that the source still has, with its partition counts
  /// @param problems that keep mirrored topics from following the source
  /// @param notCopied topics that cannot be mirrored
  /// @param settingsNotCopied by topic
  public record Result(
      Map<String, Integer> confirmed,
      SortedMap<String, String> problems,
      List<String> notCopied,
      Map<String, List<String>> settingsNotCopied) {}

  public TopicCopier(LocalCluster cluster, int replicationFactor) {
    this.cluster = cluster;
    this.replicationFactor = replicationFactor;
  }

  public static boolean isSameTopic(MirrorTopic topic, Source.@Nullable Topic found) {
    return found != null && MirrorRules.SAFE.isSameTopic(topic, found.id());
  }

  /// Why a name of the source cannot be created here, or null.
  public static @Nullable String nameProblem(MetadataState state, String name) {
    if (state.topic(name) != null) {
      return "this cluster has a topic of that name";
    }
    String colliding = state.collidingName(name);
    return colliding == null
        ? TopicNames.problem(name)
        : "its name collides with topic " + colliding;
  }

  /// Makes one pass over the source's topics.
  ///
  /// @param state from before anything was read from the source
  public Result copy(MetadataState state, Mirror mirror, Source source) {
    List<MirrorTopic> known = state.mirrors().topicsOf(mirror.name());
    List<MirrorTopic> mirroring =
        known.stream().filter(topic -> topic.status() == MirrorTopic.Status.MIRRORING).toList();
    Result result =
        new Result(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
    Map<TopicId, Integer> before = strikes;
    strikes = new HashMap<>();
    String clusterId = source.clusterId();
    if (!clusterId.equals(mirror.sourceClusterId())) {
      String problem =
          "cluster %s answers at the source's address, and not %s"
              .formatted(clusterId, mirror.sourceClusterId());
      mirroring.forEach(topic -> strike(topic, problem, before));
      throw new MirrorException(MirrorException.Reason.SOURCE_UNUSABLE, problem);
    }
    Set<String> names = known.stream().map(MirrorTopic::name).collect(Collectors.toSet());
    List<String> added =
        source.topicNames(mirror.spec().topicFilter().and(name -> !names.contains(name)));
    List<String> all =
        Stream.concat(added.stream(), mirroring.stream().map(MirrorTopic::name)).toList();
    long startedMillis = cluster.now().earliestMillis();
    Source.Found<Source.Topic> topics = source.describe(all);
    var settings = source.settings(topics.values().keySet());
    Map<String, String> failures = new HashMap<>(settings.failures());
    failures.putAll(topics.failures());
    Map<String, SettingsPlan> plans = new HashMap<>();
    settings
        .values()
        .forEach(
            (name, values) ->
                plans.put(
                    name,
                    SettingsPlan.of(values, state.featureLevel(), MirrorRules.SAFE)
                        .withTargets(
                            target ->
                                names.contains(target)
                                    || (added.contains(target) && state.topic(target) == null))));
    for (MirrorTopic topic : mirroring) {
      Source.Topic found = topics.values().get(topic.name());
      String problem = failures.get(topic.name());
      if (found != null && isSameTopic(topic, found)) {
        result.confirmed().put(topic.name(), found.partitions());
        SettingsPlan plan = plans.get(topic.name());
        problem =
            plan == null
                ? problem
                : follow(Objects.requireNonNull(state.topic(topic.id())), found, plan, source);
      } else if (found != null || problem == null) {
        problem =
            found == null
                ? "it was deleted at the source"
                : "it was deleted and created again at the source";
        strike(topic, problem, before);
      }
      if (problem != null) {
        result.problems().put(topic.name(), problem);
      }
    }
    Map<String, Source.Topic> creatable = new TreeMap<>();
    for (String name : added) {
      Source.Topic found = topics.values().get(name);
      String problem =
          found != null && !found.isReadable()
              ? "the source's user needs Read on it"
              : failures.getOrDefault(name, nameProblem(state, name));
      if (problem != null) {
        result.notCopied().add("topic " + name + ": " + problem);
      } else if (found != null && plans.containsKey(name)) {
        creatable.put(name, found);
      }
    }
    create(mirror, creatable, plans, startedMillis, source, result.notCopied());
    plans.forEach(
        (name, plan) -> {
          if (!plan.notCopied().isEmpty()) {
            result.settingsNotCopied().put(name, plan.notCopied());
          }
        });
    return result;
  }

  private void strike(MirrorTopic topic, String problem, Map<TopicId, Integer> before) {
    int count = before.getOrDefault(topic.id(), 0) + 1;
    strikes.put(topic.id(), count);
    if (count >= PASSES_TO_FAIL) {
      var _ = cluster.change(new MirrorChange.Fail(topic.id(), problem, false));
    }
  }

  /// Returns what could not be done, or null.
  private @Nullable String follow(
      TopicRecord topic, Source.Topic found, SettingsPlan plan, Source source) {
    String refusal =
        plan.difference(topic) == null
            ? null
            : cluster.change(
                new MirrorChange.Configure(topic.id(), topic.version(), plan.configs()));
    int present = topic.partitions().size();
    if (found.partitions() <= present) {
      return refusal;
    }
    List<Source.Position> starts =
        source
            .offsets(Map.of(topic.name(), found.partitions()), Source.Bound.START)
            .get(topic.name());
    String growth =
        starts == null
            ? "a partition has no leader at the source"
            : cluster.change(
                new MirrorChange.AddPartitions(
                    topic.id(), present, offsets(starts.subList(present, starts.size()))));
    return growth == null ? refusal : growth;
  }

  private void create(
      Mirror mirror,
      Map<String, Source.Topic> topics,
      Map<String, SettingsPlan> plans,
      long millis,
      Source source,
      List<String> notCopied) {
    Map<String, Integer> counts = new HashMap<>();
    topics.forEach((name, topic) -> counts.put(name, topic.partitions()));
    Map<String, List<Source.Position>> starts = source.offsets(counts, Source.Bound.START);
    topics.forEach(
        (name, found) -> {
          MirrorTopic topic =
              new MirrorTopic(
                  new TopicId(UUID.randomUUID()),
                  name,
                  mirror.name(),
                  found.id(),
                  MirrorTopic.Status.MIRRORING,
                  "",
                  millis);
          List<Source.Position> own = starts.get(name);
          SettingsPlan plan = Objects.requireNonNull(plans.get(name));
          String refusal =
              own == null
                  ? "a partition has no leader at the source"
                  : cluster.change(
                      new MirrorChange.AddTopic(
                          mirror.version(),
                          topic,
                          replicationFactor,
                          plan.configs().plusAll(plan.atCreation()),
                          offsets(own)));
          if (refusal != null) {
            notCopied.add("topic " + name + ": " + refusal);
          }
        });
  }

  static List<Long> offsets(List<Source.Position> positions) {
    return positions.stream().map(Source.Position::offset).toList();
  }
}
