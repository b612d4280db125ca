package io.floe.consensus.transaction;

import io.floe.model.transaction.TransactionState;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Chooses the idle transactional id that makes room for a new one.
///
/// Idle time alone would be a poor guide. A running Flink job fills the table within days, and
/// would push out both the ids of quiet producers and those that a stopped job commits again when
/// it is restored. Each id therefore has an [IdKind]. The first kind that has more than a tenth of
/// the idle ids loses its longest-idle one, so a client that discards ids evicts only its own.
///
/// Flink names its ids `PREFIX-SUBTASK-CHECKPOINT`, and those of one subtask are a *series*. A
/// checkpoint holds the transactions that had not ended when it was taken, and a transaction
/// commits only once its checkpoint is complete. A commit thus supersedes the ids of its series
/// that were idle when it began. A subtask also initializes ids that it never uses, for checkpoints
/// that have failed or have no records. Each of these is superseded by the next.
///
/// The kinds follow from the stored entries, so a new coordinator finds them again. Each call takes
/// amortized logarithmic time. ADR 46 gives the alternatives.
final class IdEviction {
  private static final int SHARE_DIVISOR = 10;

  /// An id without an open transaction.
  ///
  /// @param rank rises with the time of the id's last change
  /// @param series empty if the id is in none
  private record Idle(String id, long rank, long updatedMillis, IdKind kind, String series) {}

  /// The id to evict.
  record Choice(String id, IdKind kind, long updatedMillis) {}

  private static final Comparator<Idle> BY_RANK = Comparator.comparingLong(Idle::rank);
  private static final Comparator<Idle> BY_SERIES =
      Comparator.comparing(Idle::series).thenComparing(BY_RANK);

  private final Map<String, Idle> byId = new HashMap<>();
  private final Map<IdKind, NavigableSet<Idle>> byKind = new EnumMap<>(IdKind.class);

  // The ids of all series that are not superseded: those without a transaction, and the others.
  private final NavigableSet<Idle> unused = new TreeSet<>(BY_SERIES);
  private final NavigableSet<Idle> ended = new TreeSet<>(BY_SERIES);

  private long nextRank;

  /// Makes the id the most recently used one.
  void changed(TransactionEntry entry) {
    String id = entry.transactionalId();
    remove(id);
    if (entry.state().isOpen()) {
      return;
    }
    boolean isReused = entry.number() > 1;
    String series = isReused ? "" : seriesOf(id);
    IdKind kind = isReused || !series.isEmpty() ? IdKind.CURRENT : IdKind.USED_ONCE;
    Idle idle = new Idle(id, nextRank++, entry.updatedMillis(), kind, series);
    add(idle);
    if (series.isEmpty()) {
      return;
    }
    if (entry.state() == TransactionState.EMPTY) {
      supersede(unused, series, Long.MAX_VALUE);
      unused.add(idle);
      return;
    }
    if (entry.isCommit()) {
      supersede(unused, series, entry.startMillis());
      supersede(ended, series, entry.startMillis());
    }
    ended.add(idle);
  }

  void remove(String id) {
    Idle idle = byId.remove(id);
    if (idle != null) {
      ofKind(idle.kind()).remove(idle);
      unused.remove(idle);
      ended.remove(idle);
    }
  }

  /// Null if every id has an open transaction.
  @Nullable Choice next() {
    for (IdKind kind : IdKind.values()) {
      NavigableSet<Idle> ids = ofKind(kind);
      if (ids.size() > byId.size() / SHARE_DIVISOR) {
        Idle idle = kind == IdKind.CURRENT ? longestIdle() : ids.first();
        return new Choice(idle.id(), idle.kind(), idle.updatedMillis());
      }
    }
    return null;
  }

  private Idle longestIdle() {
    return byKind.values().stream()
        .filter(ids -> !ids.isEmpty())
        .map(NavigableSet::first)
        .min(BY_RANK)
        .orElseThrow();
  }

  private void add(Idle idle) {
    byId.put(idle.id(), idle);
    ofKind(idle.kind()).add(idle);
  }

  private NavigableSet<Idle> ofKind(IdKind kind) {
    return byKind.computeIfAbsent(kind, _ -> new TreeSet<>(BY_RANK));
  }

  private void supersede(NavigableSet<Idle> ids, String series, long beforeMillis) {
    Idle start = new Idle("", -1, 0, IdKind.CURRENT, series);
    for (Idle idle = ids.higher(start);
        idle != null && idle.series().equals(series) && idle.updatedMillis() < beforeMillis;
        idle = ids.higher(start)) {
      remove(idle.id());
      add(new Idle(idle.id(), idle.rank(), idle.updatedMillis(), IdKind.SUPERSEDED, ""));
    }
  }

  /// `PREFIX-SUBTASK` of an id that ends in two numbers, and otherwise the empty string.
  private static String seriesOf(String id) {
    int last = dashBeforeNumber(id, id.length());
    return last > 0 && dashBeforeNumber(id, last) >= 0 ? id.substring(0, last) : "";
  }

  /// The index of the dash before the digits that end at `end`, or -1.
  private static int dashBeforeNumber(String id, int end) {
    int dash = id.lastIndexOf('-', end - 1);
    boolean isNumber =
        dash < end - 1 && id.substring(dash + 1, end).chars().allMatch(Character::isDigit);
    return isNumber ? dash : -1;
  }
}
