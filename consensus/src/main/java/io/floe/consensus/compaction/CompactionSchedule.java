package io.floe.consensus.compaction;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.WriterId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Chooses the partition of a node's next pass, and keeps what lasts from one pass to the next:
/// requests, failures, and the ages of open segments and of other owners' rewrites.
///
/// Partitions take turns in the order in which they became due, and requested ones alternate with
/// the others, so none starves. After a pass that did not finish, its partition backs off.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
public final class CompactionSchedule {
  private static final Backoff RETRY = Backoff.ofMillis(1_000, 600_000);

  /// A former leader cancels its rewrite as soon as it learns of the change. After this it has
  /// stalled.
  static final long OWNER_STALL_NANOS = 30_000_000_000L;

  /// How long a roll, a footer or a replica may be awaited before that is a problem.
  static final long PATIENCE_NANOS = 60_000_000_000L;

  /// This many passes in a row that did not finish are a problem, whatever stopped them.
  static final int INTERRUPTIONS_MAX = 5;

  /// What a check may ask for. Both may get lost; the next check repeats them.
  public interface Effects {
    void roll(PartitionId partition, SegmentId open, String reason);

    void cancel(MetadataCommand.CancelRewrite command);
  }

  /// The next pass.
  ///
  /// @param isForced whether the pass runs even if none is due by the settings
  public record Turn(PartitionId partition, boolean isForced) {}

  /// Why a partition is not being compacted.
  public record Problem(String message, long sinceNanos) {}

  /// When something about a segment was first seen.
  private record Seen(SegmentId segment, long sinceNanos) {
    static Seen of(@Nullable Seen before, SegmentId segment, long nowNanos) {
      return before != null && before.segment.equals(segment)
          ? before
          : new Seen(segment, nowNanos);
    }
  }

  private static final class Entry {
    final PassRequests requests = new PassRequests();
    int failures;
    long retryNanos;
    @Nullable Problem failure;
    @Nullable Problem damage;
    @Nullable Problem unavailable;
    @Nullable Seen firstRecord;
    @Nullable Seen pending;
  }

  private final WriterId self;
  private final Effects effects;
  private final SortedMap<PartitionId, Entry> entries = new TreeMap<>();
  private final SequencedSet<PartitionId> due = new LinkedHashSet<>();
  private final SequencedSet<PartitionId> requested = new LinkedHashSet<>();

  /// Partitions with a request that is not in a queue yet.
  private final SortedSet<PartitionId> waiting = new TreeSet<>();

  private @Nullable PartitionId running;
  private long beganNanos;
  private boolean wasRequested;

  public CompactionSchedule(WriterId self, Effects effects) {
    this.self = self;
    this.effects = effects;
  }

  /// Asks for a pass over the records below `highWatermark`, and ends the partition's backoff.
  public void request(PartitionId id, long request, long highWatermark, long nowNanos) {
    Entry entry = entries.computeIfAbsent(id, _ -> new Entry());
    entry.requests.add(request, highWatermark, nowNanos);
    entry.retryNanos = nowNanos;
    waiting.add(id);
  }

  /// The partitions whose requests await a check, which should come soon.
  public List<PartitionId> waiting() {
    return List.copyOf(waiting);
  }

  public boolean isAnyWaiting() {
    return !waiting.isEmpty();
  }

  /// The partitions that must be checked even if they are idle, or else forgotten.
  public SortedSet<PartitionId> known() {
    return new TreeSet<>(entries.keySet());
  }

  /// This node does not lead the partition, or it is not compacted.
  public void forget(PartitionId id) {
    entries.remove(id);
    due.remove(id);
    requested.remove(id);
    waiting.remove(id);
  }

  /// Takes the result of a check of a partition that this node leads.
  public void checked(PartitionId id, PassScope scope, CompactionContext context) {
    long now = context.nowNanos();
    Entry entry = entries.computeIfAbsent(id, _ -> new Entry());
    entry.damage = problem(entry.damage, scope.damage(), now);
    entry.unavailable = problem(entry.unavailable, scope.unavailable(), now);
    rollIfDue(id, entry, scope, now);
    if (id.equals(running)) {
      return;
    }
    boolean isFree = cancelIfAbandoned(id, entry, context);
    if (!scope.hasWork()) {
      entry.failures = 0;
    }
    // The caller of a failed request still has to read why.
    if (entry.failures == 0 && !entry.requests.isAnyFailed()) {
      entry.failure = null;
    }
    String obstacle = entry.requests.checked(scope, now);
    if (obstacle != null) {
      entry.failure = problem(entry.failure, obstacle, now);
    }
    boolean mayRun = isFree && (entry.failures == 0 || now - entry.retryNanos >= 0);
    boolean isRequested = mayRun && entry.requests.isAnyReady();
    include(requested, id, isRequested);
    include(waiting, id, !isRequested && entry.requests.isAnyPending());
    include(due, id, mayRun && (scope.reason() != null || isRetried(entry)));
    if (!due.contains(id) && isBlank(entry)) {
      entries.remove(id);
    }
  }

  /// Only another pass can show that a problem is over.
  private static boolean isRetried(Entry entry) {
    return entry.failures > 0 && entry.failure != null;
  }

  private static boolean isBlank(Entry entry) {
    return entry.requests.isEmpty()
        && entry.failures == 0
        && entry.failure == null
        && entry.damage == null
        && entry.unavailable == null
        && entry.firstRecord == null
        && entry.pending == null;
  }

  private static void include(Set<PartitionId> set, PartitionId id, boolean isIncluded) {
    if (isIncluded) {
      set.add(id);
    } else {
      set.remove(id);
    }
  }

  private static @Nullable Problem problem(
      @Nullable Problem before, @Nullable String message, long nowNanos) {
    return message == null
        ? null
        : new Problem(message, before == null ? nowNanos : before.sinceNanos());
  }

  private void rollIfDue(PartitionId id, Entry entry, PassScope scope, long nowNanos) {
    SegmentRecord open = scope.partition().last();
    boolean hasRecords = scope.highWatermark() > open.baseOffset();
    Seen seen =
        hasRecords && scope.policy().hasMaxLag()
            ? Seen.of(entry.firstRecord, open.id(), nowNanos)
            : null;
    entry.firstRecord = seen;
    long lagMillis = Math.max(scope.policy().maxLagMillis(), TopicConfigs.SEGMENT_AGE_MILLIS_MIN);
    if (entry.requests.needsRoll(open.baseOffset())) {
      effects.roll(id, open.id(), "compaction was requested");
    } else if (seen != null && (nowNanos - seen.sinceNanos()) / 1_000_000 >= lagMillis) {
      effects.roll(id, open.id(), "max.compaction.lag.ms");
    }
  }

  /// Returns whether no rewrite is pending.
  private boolean cancelIfAbandoned(PartitionId id, Entry entry, CompactionContext context) {
    PartitionRecord partition = context.metadata().partition(id);
    PendingRewrite pending = partition == null ? null : partition.compaction().pending();
    if (pending == null) {
      entry.pending = null;
      return true;
    }
    Seen seen = Seen.of(entry.pending, pending.output(), context.nowNanos());
    entry.pending = seen;
    if (pending.owner().equals(self)
        || !context.isAlive(pending.owner())
        || context.nowNanos() - seen.sinceNanos() >= OWNER_STALL_NANOS) {
      effects.cancel(new MetadataCommand.CancelRewrite(id, pending.output()));
    }
    return false;
  }

  /// Begins the next turn; null while a pass runs or none is due.
  public @Nullable Turn next(long nowNanos) {
    if (running != null || (due.isEmpty() && requested.isEmpty())) {
      return null;
    }
    wasRequested = !requested.isEmpty() && (due.isEmpty() || !wasRequested);
    PartitionId id = wasRequested ? requested.getFirst() : due.getFirst();
    due.remove(id);
    requested.remove(id);
    running = id;
    beganNanos = nowNanos;
    Entry entry = Objects.requireNonNull(entries.get(id));
    boolean isRequested = entry.requests.passBegins();
    return new Turn(id, isRequested || isRetried(entry));
  }

  /// Ends the turn. The partition should be checked next.
  public void ended(PassResult result, long nowNanos) {
    PartitionId id = Objects.requireNonNull(running);
    running = null;
    Entry entry = entries.get(id);
    if (entry == null) {
      return;
    }
    if (result.kind() == PassResult.Kind.FINISHED) {
      entry.failures = 0;
      entry.failure = null;
      entry.requests.passEnded(true, nowNanos);
    } else {
      long backoff = RETRY.pauseNanos(++entry.failures);
      if (result.kind() == PassResult.Kind.FAILED || entry.failures >= INTERRUPTIONS_MAX) {
        entry.failure = problem(entry.failure, result.cause(), nowNanos);
        entry.requests.passEnded(false, nowNanos);
        // A long pass that keeps failing takes at most half of the node's time.
        backoff = Math.max(backoff, nowNanos - beganNanos);
      } else {
        backoff = RETRY.pauseNanos(1);
      }
      entry.retryNanos = nowNanos + (waiting.contains(id) ? 0 : backoff);
    }
    include(waiting, id, entry.requests.isAnyPending());
  }

  /// Whether a pass is due or requested, and has not begun.
  public boolean isQueued(PartitionId id) {
    return due.contains(id) || requested.contains(id) || waiting.contains(id);
  }

  public @Nullable Problem problem(PartitionId id, long nowNanos) {
    Entry entry = entries.get(id);
    if (entry == null) {
      return null;
    }
    if (entry.failure != null) {
      return entry.failure;
    }
    Problem unavailable = entry.unavailable;
    return unavailable != null && nowNanos - unavailable.sinceNanos() >= PATIENCE_NANOS
        ? unavailable
        : entry.damage;
  }

  /// The partition's recent requests, oldest first.
  public SequencedMap<Long, PassRequests.Outcome> requests(PartitionId id) {
    Entry entry = entries.get(id);
    return entry == null ? new LinkedHashMap<>() : entry.requests.outcomes();
  }
}
