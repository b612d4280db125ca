package io.floe.consensus.isolation;

import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The transactions of one segment: its aborts, its commits of transactions that began in an
/// earlier segment, and the transactions that are open after its last batch. A transaction that
/// begins and commits in the segment leaves no entry.
///
/// Stored form, a section of the producer state:
///
/// ```
///   0            4               8
///   +------------+---------------+--------------------------+--------------------------
///   | open count | outcome count | open ones, oldest first… | outcomes, in log order…
///   +------------+---------------+--------------------------+--------------------------
///
///   open transaction:                 outcome:
///   0             8             16    0             8              16            24     25
///   +-------------+--------------+    +-------------+--------------+-------------+------+
///   | producer id | first offset |    | producer id | first offset | last offset | kind |
///   +-------------+--------------+    +-------------+--------------+-------------+------+
/// ```
///
/// The kind is 0 for a commit, 1 for an abort and 2 for a lost marker.
///
/// Thread-safety: none. A list that is no longer changed may be shared.
public final class OutcomeList {
  /// A segment rolls when it has this many outcomes.
  public static final int OUTCOMES_PER_SEGMENT = 10_000;

  private static final int COUNTS_BYTES = 8;
  private static final int OPEN_BYTES = 16;
  private static final int OUTCOME_BYTES = 25;
  private static final List<Outcome.Kind> STORED_KINDS =
      List.of(Outcome.Kind.COMMIT, Outcome.Kind.ABORT, Outcome.Kind.LOST);

  private final long baseOffset;
  private final IsolationRules rules;

  /// First offsets by producer id, oldest first.
  private final SequencedMap<Long, Long> open = new LinkedHashMap<>();

  private final List<Outcome> outcomes = new ArrayList<>();

  /// Outcomes of the transactions that were open at the base, by producer id. Never iterated.
  private final Map<Long, Outcome> inherited = new HashMap<>();

  /// The most offsets from a transaction's first to its last, which bounds a search.
  private long longestSpan;

  private boolean hasLoss;

  /// The list of a segment at whose base no transaction is open.
  public OutcomeList(long baseOffset) {
    this(baseOffset, IsolationRules.SAFE);
  }

  private OutcomeList(long baseOffset, IsolationRules rules) {
    this.baseOffset = baseOffset;
    this.rules = rules;
  }

  /// The list with which the next segment begins: the same open transactions, and no outcomes.
  public OutcomeList next(long nextBaseOffset) {
    return next(nextBaseOffset, rules);
  }

  /// As [#next(long)], under other rules.
  public OutcomeList next(long nextBaseOffset, IsolationRules nextRules) {
    OutcomeList next = new OutcomeList(nextBaseOffset, nextRules);
    next.open.putAll(open);
    return next;
  }

  /// Takes the segment's next batch. Plain batches may be left out.
  ///
  /// @return the transaction that the batch ended, or null
  public @Nullable Outcome replay(BatchInfo batch, long offset) {
    if (batch.kind() == BatchKind.TRANSACTIONAL) {
      open.putIfAbsent(batch.producerId(), offset);
      if (rules.evictsOpenTransaction(open.size())) {
        open.pollFirstEntry();
      }
      return null;
    }
    Long firstOffset = batch.kind().isMarker() ? open.remove(batch.producerId()) : null;
    if (firstOffset == null) {
      return null;
    }
    Outcome.Kind kind = batch.kind() == BatchKind.COMMIT ? Outcome.Kind.COMMIT : Outcome.Kind.ABORT;
    Outcome outcome = new Outcome(batch.producerId(), firstOffset, offset, kind);
    if (kind == Outcome.Kind.ABORT || firstOffset < baseOffset) {
      add(outcome);
    }
    return outcome;
  }

  /// Ends every open transaction, because the batches from `offset` on are lost. Left open, an
  /// aborted one would be committed by the marker of its producer's next transaction.
  public void batchesLost(long offset) {
    open.forEach((id, first) -> add(new Outcome(id, first, offset - 1, Outcome.Kind.LOST)));
    open.clear();
  }

  private void add(Outcome outcome) {
    outcomes.add(outcome);
    if (outcome.firstOffset() < baseOffset) {
      inherited.put(outcome.producerId(), outcome);
    }
    longestSpan = Math.max(longestSpan, outcome.lastOffset() - outcome.firstOffset());
    hasLoss |= outcome.kind() == Outcome.Kind.LOST;
  }

  public long baseOffset() {
    return baseOffset;
  }

  /// The first offsets of the open transactions by producer id, oldest first. A view.
  public SequencedMap<Long, Long> open() {
    return Collections.unmodifiableSequencedMap(open);
  }

  public int openCount() {
    return open.size();
  }

  /// The number of open transactions and outcomes.
  public int entries() {
    return open.size() + outcomes.size();
  }

  /// Where the producer's open transaction begins, or -1.
  public long firstOffsetOf(long producerId) {
    return open.isEmpty() ? -1 : open.getOrDefault(producerId, -1L);
  }

  /// Where the oldest open transaction begins, or [Long#MAX_VALUE].
  public long firstOpenOffset() {
    return open.isEmpty() ? Long.MAX_VALUE : open.firstEntry().getValue();
  }

  /// In log order. A view.
  public List<Outcome> outcomes() {
    return Collections.unmodifiableList(outcomes);
  }

  /// Whether the segment should roll.
  public boolean isFull() {
    return outcomes.size() >= OUTCOMES_PER_SEGMENT;
  }

  public boolean isEmpty() {
    return open.isEmpty() && outcomes.isEmpty();
  }

  /// Whether a transaction counts as aborted because its marker may be lost.
  public boolean hasLoss() {
    return hasLoss;
  }

  IsolationRules rules() {
    return rules;
  }

  /// How the transaction ended that the producer had open at the base, or null.
  @Nullable Outcome inherited(long producerId) {
    return inherited.get(producerId);
  }

  /// Shows the outcomes that have an offset in [`from`, `to`).
  void forEachOverlapping(long from, long to, Consumer<Outcome> action) {
    int low = 0;
    int high = outcomes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (outcomes.get(middle).lastOffset() < from) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    for (int i = low; i < outcomes.size() && outcomes.get(i).lastOffset() - longestSpan < to; i++) {
      if (outcomes.get(i).firstOffset() < to) {
        action.accept(outcomes.get(i));
      }
    }
  }

  /// The size of the stored form.
  public int sizeBytes() {
    return COUNTS_BYTES + open.size() * OPEN_BYTES + outcomes.size() * OUTCOME_BYTES;
  }

  public void encode(ByteBuffer out) {
    out.putInt(open.size()).putInt(outcomes.size());
    open.forEach((id, first) -> out.putLong(id).putLong(first));
    for (Outcome outcome : outcomes) {
      out.putLong(outcome.producerId())
          .putLong(outcome.firstOffset())
          .putLong(outcome.lastOffset())
          .put((byte) STORED_KINDS.indexOf(outcome.kind()));
    }
  }

  /// Reads what [#encode] wrote of a segment with these bounds.
  ///
  /// Errors: `IllegalArgumentException` when the bytes are anything else.
  public static OutcomeList decode(ByteBuffer in, long baseOffset, long endOffset) {
    check(in.remaining() >= COUNTS_BYTES, "ends early");
    int openCount = in.getInt();
    int outcomeCount = in.getInt();
    check(
        openCount >= 0
            && outcomeCount >= 0
            && (long) openCount * OPEN_BYTES + (long) outcomeCount * OUTCOME_BYTES
                <= in.remaining(),
        "has more entries than bytes");
    OutcomeList list = new OutcomeList(baseOffset);
    long previous = -1;
    for (int i = 0; i < openCount; i++) {
      long producerId = in.getLong();
      long first = in.getLong();
      check(first > previous && first < endOffset, "has an open transaction out of order");
      check(list.open.put(producerId, first) == null, "has a producer twice");
      previous = first;
    }
    previous = 0;
    for (int i = 0; i < outcomeCount; i++) {
      long producerId = in.getLong();
      long first = in.getLong();
      long last = in.getLong();
      int kind = in.get();
      check(kind >= 0 && kind < STORED_KINDS.size(), "has an unknown kind of outcome");
      check(
          first >= 0 && first <= last && last >= previous && last < endOffset,
          "has an outcome out of order");
      list.add(new Outcome(producerId, first, last, STORED_KINDS.get(kind)));
      previous = last;
    }
    return list;
  }

  private static void check(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException("outcome list " + problem);
    }
  }
}
