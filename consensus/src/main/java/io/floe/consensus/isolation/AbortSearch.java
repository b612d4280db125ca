package io.floe.consensus.isolation;

import io.floe.model.transaction.AbortedTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the aborted transactions that overlap one read, which lies in one segment and below the
/// last stable offset.
///
/// The host passes that segment's list to [#accept], and then those of the following segments until
/// the search [#isDone]. It may skip empty segments. If it cannot get a list, or none is left, it
/// calls [#listMissing]. A list is used only during the call.
///
/// Thread-safety: none.
public final class AbortSearch {
  private static final Comparator<Outcome> BY_FIRST_OFFSET =
      Comparator.comparingLong(Outcome::firstOffset);

  private final long from;
  private final long to;
  private final long segmentEnd;
  private final Map<Long, Outcome> resolved;
  private final IsolationRules rules;
  private final List<Outcome> aborted = new ArrayList<>();
  private final List<Outcome> lost = new ArrayList<>();

  /// First offsets, by producer id, of the transactions that end in a later segment.
  private final Map<Long, Long> pending = new LinkedHashMap<>();

  private boolean hasOwnList;
  private boolean isFailed;

  /// @param from the offset that was asked for
  /// @param to the offset after the last batch read
  /// @param segmentEnd the end of the read's segment; any offset from `to` on if that is open
  /// @param resolved by producer id, how the transactions that are open at the segment's end ended.
  ///   The search adds to it, so a host that keeps it with the segment saves later searches
  public AbortSearch(
      long from, long to, long segmentEnd, Map<Long, Outcome> resolved, IsolationRules rules) {
    this.from = from;
    this.to = to;
    this.segmentEnd = segmentEnd;
    this.resolved = resolved;
    this.rules = rules;
  }

  /// Takes the next list.
  public void accept(OutcomeList list) {
    if (hasOwnList) {
      pending.entrySet().removeIf(open -> endsIn(list, open.getKey(), open.getValue()));
      return;
    }
    hasOwnList = true;
    list.forEachOverlapping(from, to, this::found);
    if (list.firstOpenOffset() >= to || !rules.searchesLaterLists()) {
      return;
    }
    for (Map.Entry<Long, Long> open : list.open().entrySet()) {
      if (open.getValue() >= to) {
        break;
      }
      Outcome known = resolved.get(open.getKey());
      if (known == null) {
        pending.put(open.getKey(), open.getValue());
      } else {
        found(known);
      }
    }
  }

  private boolean endsIn(OutcomeList later, long producerId, long firstOffset) {
    Outcome ended = later.inherited(producerId);
    long openSince = later.firstOffsetOf(producerId);
    if (ended == null && openSince >= 0 && openSince < segmentEnd) {
      return false;
    }
    // One that began after this segment is the producer's next: a segment between was given up.
    Outcome outcome =
        ended != null && ended.firstOffset() < segmentEnd
            ? new Outcome(producerId, firstOffset, ended.lastOffset(), ended.kind())
            : new Outcome(producerId, firstOffset, segmentEnd - 1, Outcome.Kind.LOST);
    resolved.put(producerId, outcome);
    found(outcome);
    return true;
  }

  private void found(Outcome outcome) {
    if (outcome.kind() != Outcome.Kind.COMMIT) {
      aborted.add(outcome);
    }
    if (outcome.kind() == Outcome.Kind.LOST) {
      lost.add(outcome);
    }
  }

  /// The next list cannot be had, so the read fails.
  public void listMissing() {
    hasOwnList = true;
    pending.clear();
    isFailed = !rules.readsMissingListAsEmpty();
  }

  /// Whether no further list is needed.
  public boolean isDone() {
    return hasOwnList && pending.isEmpty();
  }

  /// Whether a list was missing. The batches must then not be returned.
  public boolean isFailed() {
    return isFailed;
  }

  /// Where the read must end: `to`, or after the first transaction whose marker is lost. Kafka's
  /// clients skip a producer's batches until they see its abort marker or the response ends, so
  /// they would also skip that producer's next transaction.
  public long endOffset() {
    long end = to;
    for (Outcome outcome : lost) {
      end = Math.min(end, outcome.lastOffset() + 1);
    }
    return end;
  }

  /// The aborted transactions that overlap the read, by first offset.
  public List<AbortedTransaction> aborts() {
    if (!isDone() || isFailed) {
      throw new IllegalStateException("the aborts in [" + from + ", " + to + ") are not known");
    }
    if (aborted.isEmpty()) {
      return List.of();
    }
    aborted.sort(BY_FIRST_OFFSET);
    AbortedTransaction[] aborts = new AbortedTransaction[aborted.size()];
    for (int i = 0; i < aborts.length; i++) {
      Outcome one = aborted.get(i);
      aborts[i] = new AbortedTransaction(one.producerId(), one.firstOffset(), one.lastOffset());
    }
    return List.of(aborts);
  }

  /// Those of them whose markers are lost.
  public List<Outcome> lost() {
    return Collections.unmodifiableList(lost);
  }
}
