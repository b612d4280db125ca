package io.floe.consensus.transit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// Passes producers' batches to one writer in another rack, and their results back.
///
/// One call with batches is in flight at a time. The writer answers it when it has them all in its
/// mailboxes, or none. Results return through a poll of their own, so a stalled partition delays no
/// other. A call whose stubs the writer could not load is the only one that is repeated, with whole
/// batches.
///
/// Invariants, as in `Relay.tla`:
/// - P3: batches reach the writer at most once and in order. [RelayInbox] has the writer's half.
/// - P5: two batches have one connection number only if none was lost between them. The writer's
///   `FirstBatchGate` would otherwise admit a producer's second batch after its first was lost
///   twice.
/// - P6: a batch is reported as refused only if it cannot be appended.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
///
/// @param <T> a batch
/// @param <R> a writer's result
public final class RelayCore<T, R> {
  /// Only a writer that restarts between two polls loses results without a failed poll.
  private static final long RESULT_NANOS_MAX = 30_000_000_000L;

  /// How a call with batches has ended.
  public enum Receipt {
    /// Every batch will get a result.
    ACCEPTED,

    /// None was accepted, because a block could not be loaded.
    BODIES_NEEDED,

    /// None was or will be accepted.
    REFUSED,

    /// There was no answer.
    UNKNOWN
  }

  /// A batch in a call.
  ///
  /// @param ticket names it in its [Result]
  /// @param connection for the writer's core; above every listener's own connection numbers
  public record Sent<T>(long ticket, long connection, T batch) {}

  public record Result<R>(long ticket, R result) {}

  /// What the core wants done, in this order. No method may call the core.
  public interface Effects<T, R> {
    /// Calls the writer. [#received] follows.
    ///
    /// @param call grows with each call
    /// @param needsBodies whether even uploaded batches must be sent whole
    void send(long call, List<Sent<T>> batches, boolean needsBodies);

    /// Asks the writer for results. [#polled] or [#pollFailed] follows.
    void poll();

    /// The batch's bytes are no longer needed. One of the three methods below follows.
    void taken(T batch);

    void answer(T batch, R result);

    void refuse(T batch);

    /// The batch may or may not be in the log.
    void giveUp(T batch);
  }

  private static final class Entry<T> {
    final long ticket;
    final long connection;
    final T batch;
    final int sizeBytes;
    long sentNanos;
    boolean isTaken;

    Entry(long ticket, long connection, T batch, int sizeBytes) {
      this.ticket = ticket;
      this.connection = connection;
      this.batch = batch;
      this.sizeBytes = sizeBytes;
    }
  }

  private final long session;
  private final int callBytesMax;
  private final TransitRules rules;
  private final Effects<T, R> effects;
  private final Deque<Entry<T>> queued = new ArrayDeque<>();

  /// The batches that were sent and have no result, oldest first.
  private final SequencedMap<Long, Entry<T>> unanswered = new LinkedHashMap<>();

  private List<Entry<T>> inCall = List.of();
  private long tickets;
  private long calls;
  private long losses;
  private boolean isPolling;

  /// Whether a failed poll may have had results of the call in flight.
  private boolean hasMissedResults;

  /// @param session random, and so different for each process
  /// @param callBytesMax of a call's whole batches, unless it has only one
  public RelayCore(long session, int callBytesMax, TransitRules rules, Effects<T, R> effects) {
    this.session = session;
    this.callBytesMax = callBytesMax;
    this.rules = rules;
    this.effects = effects;
  }

  /// Sends a batch after all earlier ones.
  ///
  /// @param connection the client's
  /// @param epoch the partition's. A listener refuses batches between two epochs without the
  ///   relay's knowledge
  public void add(T batch, int sizeBytes, long connection, int epoch, long nowNanos) {
    queued.add(new Entry<>(++tickets, mix(mix(session, connection), epoch), batch, sizeBytes));
    sendQueued(nowNanos);
  }

  public void received(Receipt receipt, long nowNanos) {
    List<Entry<T>> ended = inCall.stream().filter(each -> !each.isTaken).toList();
    inCall = List.of();
    boolean isRepeated =
        receipt == Receipt.BODIES_NEEDED
            || (receipt == Receipt.UNKNOWN && !rules.sendsAtMostOnce());
    if (isRepeated && !ended.isEmpty()) {
      send(ended, true);
      return;
    }
    if (receipt != Receipt.ACCEPTED && rules.renumbersAfterLoss()) {
      losses++;
    }
    for (Entry<T> entry : ended) {
      take(entry);
      if (receipt == Receipt.REFUSED
          || (receipt == Receipt.UNKNOWN && !rules.doubtsAnUnansweredCall())) {
        unanswered.remove(entry.ticket);
        effects.refuse(entry.batch);
      } else if (receipt == Receipt.UNKNOWN || hasMissedResults) {
        unanswered.remove(entry.ticket);
        effects.giveUp(entry.batch);
      }
    }
    sendQueued(nowNanos);
  }

  /// A result can overtake the receipt of its call.
  public void polled(List<Result<R>> results, long nowNanos) {
    isPolling = false;
    for (Result<R> result : results) {
      Entry<T> entry = unanswered.remove(result.ticket());
      if (entry != null) {
        take(entry);
        effects.answer(entry.batch, result.result());
      }
    }
    giveUpWhile(entry -> nowNanos - entry.sentNanos >= RESULT_NANOS_MAX);
    if (!unanswered.isEmpty()) {
      poll();
    }
  }

  public void pollFailed() {
    isPolling = false;
    hasMissedResults = true;
    giveUpWhile(_ -> true);
  }

  /// Leaves the batches of the call in flight to its receipt.
  private void giveUpWhile(Predicate<Entry<T>> isLost) {
    for (Iterator<Entry<T>> each = unanswered.values().iterator(); each.hasNext(); ) {
      Entry<T> entry = each.next();
      if (!entry.isTaken) {
        continue;
      }
      if (!isLost.test(entry)) {
        return;
      }
      each.remove();
      effects.giveUp(entry.batch);
    }
  }

  private void sendQueued(long nowNanos) {
    if (!inCall.isEmpty() || queued.isEmpty()) {
      return;
    }
    List<Entry<T>> next = new ArrayList<>();
    long sizeBytes = 0;
    do {
      Entry<T> entry = queued.remove();
      entry.sentNanos = nowNanos;
      unanswered.put(entry.ticket, entry);
      next.add(entry);
      sizeBytes += entry.sizeBytes;
    } while (!queued.isEmpty() && sizeBytes + queued.getFirst().sizeBytes <= callBytesMax);
    send(next, false);
  }

  /// The poll goes first, and so replaces one that only the writer still thinks open.
  private void send(List<Entry<T>> entries, boolean needsBodies) {
    inCall = entries;
    hasMissedResults = false;
    poll();
    List<Sent<T>> batches = new ArrayList<>(entries.size());
    for (Entry<T> entry : entries) {
      long connection = mix(entry.connection, losses) >>> 2 | 1L << 62;
      batches.add(new Sent<>(entry.ticket, connection, entry.batch));
    }
    effects.send(++calls, batches, needsBodies);
  }

  private void poll() {
    if (!isPolling) {
      isPolling = true;
      effects.poll();
    }
  }

  private void take(Entry<T> entry) {
    if (!entry.isTaken) {
      entry.isTaken = true;
      effects.taken(entry.batch);
    }
  }

  /// One step of SplitMix64.
  private static long mix(long seed, long value) {
    long bits = seed + value + 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }
}
