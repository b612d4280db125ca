package io.floe.mirror.fetch;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.source.Source;
import io.floe.model.metadata.OffsetGaps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What only the source's admin API says about a topic. Few partitions ever need it, so it is read
/// on demand, by a job of its own.
///
/// Thread-safety: any thread; nothing blocks.
final class SourceFacts {
  private static final long FRESH_NANOS = Duration.ofSeconds(30).toNanos();

  private final Supplier<Source> connect;
  private final Map<String, Topic> known = new ConcurrentHashMap<>();
  private final Set<String> wanted = ConcurrentHashMap.newKeySet();
  private final Job job;

  /// The facts of one topic. If the source does not tell, they promise nothing.
  ///
  /// @param mayLackBatches see [Source#mayLackBatches]
  /// @param gaps by partition
  record Topic(boolean mayLackBatches, Map<Integer, OffsetGaps> gaps, long nanos) {}

  SourceFacts(Jobs jobs, Supplier<Source> connect) {
    this.connect = connect;
    job = jobs.repeat("mirror-facts", Pace.ON_DEMAND, this::read);
  }

  void close() {
    job.close();
  }

  /// Null until a [#refresh] has ended.
  @Nullable Topic of(String topic) {
    return known.get(topic);
  }

  /// Begins to read the topic's facts, unless they are recent.
  void refresh(String topic) {
    Topic facts = known.get(topic);
    if ((facts == null || System.nanoTime() - facts.nanos() > FRESH_NANOS) && wanted.add(topic)) {
      job.wake();
    }
  }

  private void read() {
    List<String> topics = List.copyOf(wanted);
    if (topics.isEmpty()) {
      return;
    }
    Map<String, Topic> found = new HashMap<>();
    try (Source source = connect.get()) {
      source
          .settings(topics)
          .values()
          .forEach((topic, settings) -> found.put(topic, read(source, topic, settings)));
    } catch (MirrorException _) {
      // The fetcher reports a source that cannot be used.
    } finally {
      Topic unknown = new Topic(false, Map.of(), System.nanoTime());
      topics.forEach(topic -> known.put(topic, found.getOrDefault(topic, unknown)));
      topics.forEach(wanted::remove);
    }
  }

  private static Topic read(
      Source source, String topic, Map<String, SettingsPlan.Setting> settings) {
    return new Topic(
        Source.mayLackBatches(settings),
        Source.isFloe(settings) ? source.gaps(topic) : Map.of(),
        System.nanoTime());
  }
}
