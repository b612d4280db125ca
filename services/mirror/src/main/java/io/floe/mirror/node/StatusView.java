package io.floe.mirror.node;

import io.floe.api.mirror.MirrorStatus;
import io.floe.mirror.cluster.MirrorProgress;
import io.floe.mirror.cluster.PartitionProgress;
import io.floe.mirror.cluster.SyncReport;
import io.floe.mirror.core.TombstoneWatch;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Puts the metadata and the nodes' reports together into a [MirrorStatus].
record StatusView(MetadataState state, MirrorProgress progress, long nowMillis) {
  /// Of each list of texts. A source can have thousands of groups or partitions with one problem.
  private static final int TEXTS_MAX = 100;

  private static final int TOPIC_TEXTS_MAX = 5;

  static String state(MirrorTopic topic) {
    return topic.hasFailed() ? "failed" : topic.status().name().toLowerCase(Locale.ROOT);
  }

  static List<String> bounded(List<String> texts) {
    return bounded(texts, TEXTS_MAX);
  }

  private static List<String> bounded(List<String> texts, int max) {
    return texts.size() <= max
        ? texts
        : Stream.concat(
                texts.stream().limit(max), Stream.of("and " + (texts.size() - max) + " more"))
            .toList();
  }

  static String doubt(MirrorTopic topic) {
    return "%s: run 'floe mirror verify %s %s'"
        .formatted(
            topic.needsVerification()
                ? "the mirror has passed offsets that the source seems to have compacted away"
                : "it was behind for longer than delete.retention.ms, and may lack tombstones",
            topic.mirror(),
            topic.name());
  }

  static String unmatched(MirrorTopic topic) {
    return "it no longer matches, but stays mirrored; to stop that, run 'floe topic delete %2$s' or 'floe mirror failover %1$s %2$s'"
        .formatted(topic.mirror(), topic.name());
  }

  /// Why a partition does not advance, or null.
  static @Nullable String problem(PartitionProgress progress) {
    return progress.problem() == null && progress.hasStalled()
        ? "the copy has not advanced from offset %s for %s s"
            .formatted(progress.endOffset(), progress.stalledMillis() / 1_000)
        : progress.problem();
  }

  /// What a cut-over would leave behind, as far as the last pass over the source has shown.
  List<String> leftBehind(Mirror mirror) {
    List<String> notes = new ArrayList<>();
    if (mirror.isPaused()) {
      notes.add("whatever has changed since the mirror was paused, including group offsets");
    }
    progress
        .sync()
        .problems()
        .forEach(
            problem -> notes.add("group offsets, settings or ACLs may be outdated: " + problem));
    notes.addAll(progress.sync().notCopied());
    return bounded(notes);
  }

  MirrorStatus status(Mirror mirror) {
    List<MirrorTopic> topics = state.mirrors().topicsOf(mirror.name());
    Lag lag = lag(topics);
    SyncReport sync = progress.sync();
    MirrorSpec spec = mirror.spec();
    return new MirrorStatus(
        mirror.name(),
        state(mirror, topics),
        spec.source(),
        spec.profile(),
        mirror.sourceClusterId(),
        spec.topics(),
        spec.exclude(),
        spec.groups(),
        spec.copiesAcls(),
        spec.rateBytes(),
        lag.records(),
        lag.seconds(),
        lag.contactAgeSeconds(),
        bounded(Stream.concat(progress.problems().stream(), sync.problems().stream()).toList()),
        bounded(sync.notCopied()),
        bounded(sync.clampedGroups()),
        topics.stream().map(this::topic).toList());
  }

  private String state(Mirror mirror, List<MirrorTopic> topics) {
    if (state.mirrors().isFinished(mirror.name())) {
      return "promoted";
    }
    if (topics.stream().anyMatch(MirrorTopic::hasFailed)) {
      return "failed";
    }
    return mirror.isPaused() ? "paused" : "mirroring";
  }

  MirrorStatus.Topic topic(MirrorTopic topic) {
    TopicRecord record = state.topic(topic.id());
    List<String> problems = new ArrayList<>();
    if (topic.hasFailed()) {
      problems.add(topic.reason());
    }
    if (record != null
        && topic.isMirrored()
        && TombstoneWatch.isInDoubt(record, topic, nowMillis)) {
      problems.add(doubt(topic));
    }
    Mirror mirror = state.mirrors().mirrors().get(topic.mirror());
    if (mirror != null && topic.isMirrored() && !mirror.spec().topicFilter().test(topic.name())) {
      problems.add(unmatched(topic));
    }
    if (progress.sync().writtenAtSource().contains(topic.name())) {
      problems.add(
          "it was written at the source after its promotion, and those records are not copied");
    }
    for (PartitionId id : partitions(topic)) {
      MirrorPartition stored = state.mirrors().partition(id);
      if (stored.hasSkipped()) {
        problems.add(
            "partition %s: the source deleted offsets from %s to %s before they were copied"
                .formatted(id.index(), stored.skippedFrom(), stored.skippedTo() - 1));
      }
      PartitionProgress reported = progress.partitions().get(id);
      String problem = reported == null ? "it has no leader here that answers" : problem(reported);
      if (problem != null && topic.status() == MirrorTopic.Status.MIRRORING) {
        problems.add("partition " + id.index() + ": " + problem);
      }
    }
    Lag lag = lag(List.of(topic));
    return new MirrorStatus.Topic(
        topic.name(),
        state(topic),
        partitions(topic).size(),
        lag.records(),
        lag.seconds(),
        lag.contactAgeSeconds(),
        bounded(problems, TOPIC_TEXTS_MAX),
        progress.sync().settingsNotCopied().getOrDefault(topic.name(), List.of()));
  }

  private List<PartitionId> partitions(MirrorTopic topic) {
    TopicRecord record = state.topic(topic.id());
    return IntStream.range(0, record == null ? 0 : record.partitions().size())
        .mapToObj(index -> new PartitionId(topic.id(), index))
        .toList();
  }

  private record Lag(
      @Nullable Long records, @Nullable Double seconds, @Nullable Double contactAgeSeconds) {
    static final Lag UNKNOWN = new Lag(null, null, null);
  }

  private Lag lag(List<MirrorTopic> topics) {
    List<PartitionId> all =
        topics.stream()
            .filter(MirrorTopic::isMirrored)
            .flatMap(topic -> partitions(topic).stream())
            .toList();
    long records = 0;
    long millis = 0;
    long contactMillis = 0;
    for (PartitionId id : all) {
      PartitionProgress each = progress.partitions().get(id);
      if (each == null || each.sourceEnd() < 0) {
        return Lag.UNKNOWN;
      }
      records += each.lagRecords();
      millis = Math.max(millis, each.lagMillis());
      contactMillis = Math.max(contactMillis, each.contactAgeMillis());
    }
    return all.isEmpty() ? Lag.UNKNOWN : new Lag(records, millis / 1e3, contactMillis / 1e3);
  }
}
