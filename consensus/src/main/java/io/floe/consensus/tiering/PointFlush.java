package io.floe.consensus.tiering;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Brings everything that the tiered partitions have committed into their uploaded prefixes.
///
/// ```
/// first answer       the last stable offset has     the uploaded prefix has
/// with the high  ──▶ reached it: roll below the ──▶ reached that offset
/// watermark          high watermark of that time
/// ```
///
/// Thread-safety: none.
public final class PointFlush {
  public static final long POLL_MILLIS = 200;

  private static final long WINDOW_MILLIS_MIN = 10_000;
  private static final int ROLLS_PER_POLL_MIN = 100;
  private static final long UNKNOWN = -1;

  private static final class Progress {
    /// What was sealed at the start. A new leader may not know it yet.
    final long sealedEnd;

    long openBefore = UNKNOWN;
    long target = UNKNOWN;

    Progress(long sealedEnd) {
      this.sealedEnd = sealedEnd;
    }
  }

  private final SortedMap<PartitionId, Progress> left = new TreeMap<>();
  private final Set<PartitionId> incomplete = new TreeSet<>();

  /// The topics that did not upload at some time during the flush.
  private final Set<TopicId> notUploading = new TreeSet<>();

  private final TieringRules rules;
  private final long rollsPerPoll;
  private long polls;

  /// @param state has all that was committed before the flush
  PointFlush(MetadataState state, long intervalMillis, TieringRules rules) {
    this.rules = rules;
    for (TopicRecord topic : state.topics()) {
      if (topic.isUploading()) {
        topic
            .partitions()
            .forEach(
                each ->
                    left.put(
                        new PartitionId(topic.id(), each.index()),
                        new Progress(each.last().baseOffset())));
      } else {
        notUploading.add(topic.id());
      }
    }
    // Each roll is an entry of the metadata log, so they are spread over half of the window.
    rollsPerPoll =
        Math.max(ROLLS_PER_POLL_MIN, 2L * left.size() * POLL_MILLIS / windowMillis(intervalMillis));
  }

  /// How long a point waits for its partitions.
  public static long windowMillis(long intervalMillis) {
    return Math.max(intervalMillis, WINDOW_MILLIS_MIN);
  }

  /// Asks the leaders once, and returns whether all partitions are done.
  boolean poll(TieringHost host, PartitionLeaders leaders) {
    MetadataState state = host.metadata();
    for (PartitionId id : left.keySet()) {
      TopicRecord topic = state.topic(id.topic());
      if (topic != null && !topic.isUploading()) {
        notUploading.add(topic.id());
      }
    }
    left.entrySet().removeIf(each -> isDone(state, each.getKey(), each.getValue()));
    SortedMap<PartitionId, Long> requests = new TreeMap<>();
    long rolls = ++polls * rollsPerPoll;
    for (Map.Entry<PartitionId, Progress> each : left.entrySet()) {
      long target = each.getValue().target;
      if (target == UNKNOWN) {
        requests.put(each.getKey(), UNKNOWN);
      } else if (Objects.requireNonNull(state.partition(each.getKey())).last().baseOffset() < target
          && rolls-- > 0) {
        requests.put(each.getKey(), target);
      }
    }
    leaders
        .flush(requests)
        .forEach((id, ends) -> heard(Objects.requireNonNull(left.get(id)), ends));
    left.entrySet().removeIf(each -> isDone(state, each.getKey(), each.getValue()));
    return left.isEmpty();
  }

  private void heard(Progress progress, PartitionLeaders.Ends ends) {
    if (progress.openBefore == UNKNOWN) {
      progress.openBefore = Math.max(progress.sealedEnd, ends.highWatermark());
    }
    if (progress.target == UNKNOWN
        && (ends.lastStableOffset() >= progress.openBefore || !rules.awaitsOpenTransactions())) {
      progress.target = Math.max(progress.openBefore, ends.highWatermark());
    }
  }

  /// Gives up on the transactions that are still open, so that the records around them are saved.
  void stopWaiting() {
    left.forEach(
        (id, progress) -> {
          if (progress.target == UNKNOWN && progress.openBefore != UNKNOWN) {
            progress.target = progress.openBefore;
            incomplete.add(id);
          }
        });
  }

  private static boolean isDone(MetadataState state, PartitionId id, Progress progress) {
    TopicRecord topic = state.topic(id.topic());
    PartitionRecord partition = state.partition(id);
    return topic == null
        || partition == null
        || !topic.isUploading()
        || (progress.target != UNKNOWN
            && Math.max(
                    partition.logStartOffset(), PartitionTiers.of(partition).uploadedEndOffset())
                >= progress.target);
  }

  /// The partitions that may lack something in a point with this metadata. A topic that does not
  /// upload there is left out, because the metadata itself says so.
  SortedSet<PartitionId> behind(MetadataState saved) {
    SortedSet<PartitionId> behind = new TreeSet<>(incomplete);
    behind.addAll(left.keySet());
    for (TopicRecord topic : saved.topics()) {
      if (topic.isUploading()) {
        for (PartitionRecord partition : topic.partitions()) {
          if (notUploading.contains(topic.id())
              || partition.chain().stream().anyMatch(PointFlush::awaitsNewObject)) {
            behind.add(new PartitionId(topic.id(), partition.index()));
          }
        }
      }
    }
    return behind;
  }

  private static boolean awaitsNewObject(SegmentRecord segment) {
    RemoteSegment remote = segment.remote();
    return remote != null && remote.isDamaged() && !segment.isEvicted();
  }
}
