package io.floe.gateway.walrus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The shared cursor of one topic: which record is handed out next, which are on their way to
/// clients, and up to where everything is known to have arrived.
///
/// ```
///    safe                          next
///     │   out   back   out          │
///  ───┼────■─────□──────■───────────┼──────────▶ offsets
///     all before it has arrived     nothing from here on was handed out
/// ```
///
/// The rules: a record is on its way to one holder at a time; it leaves only by a receipt; without
/// one it comes back and goes out again before anything new; the committed offset never passes a
/// record without a receipt ([#safe()]). So nothing is skipped, whatever fails, and a record goes
/// out twice only when its receipt did not come, or was not committed before the cursor's node
/// ended.
///
/// Pure: no clock, no thread, no I/O.
final class CursorCore {
  /// Receipts for records that this cursor has not handed out: of a cursor on another node before.
  static final int EARLY_MAX = 100_000;

  private static final long NOWHERE = -1;

  private final TreeMap<Long, Holder> out = new TreeMap<>();
  private final TreeSet<Long> back = new TreeSet<>();
  private final TreeSet<Long> early = new TreeSet<>();
  private long next;

  /// [#NOWHERE] when the store does not say what this cursor does.
  private long committed;

  private boolean isCommitting;

  /// @param committed where to begin
  CursorCore(long committed) {
    this(committed, committed);
  }

  private CursorCore(long next, long committed) {
    if (next < 0) {
      throw new IllegalArgumentException("a cursor at offset " + next);
    }
    this.next = next;
    this.committed = committed;
  }

  /// A cursor that somebody has put somewhere: that is still to be committed, also when it lies
  /// before what is.
  static CursorCore movedTo(long offset) {
    return new CursorCore(offset, NOWHERE);
  }

  /// The offset from which the next record to hand out is to be read.
  long wanted() {
    return back.isEmpty() ? next : back.first();
  }

  /// Hands out the first record at or behind [#wanted()].
  ///
  /// @param offset of that record, which may be larger than wanted: offsets can have gaps
  /// @return false when it has arrived already: read what is wanted now
  boolean handOut(Holder holder, long offset) {
    long wanted = wanted();
    if (offset < wanted) {
      throw new IllegalArgumentException("offset " + offset + " where " + wanted + " is wanted");
    }
    if (!back.isEmpty()) {
      // What came back is there no more: retention.
      back.remove(wanted);
      if (offset != wanted && !back.contains(offset) && offset < next) {
        return false;
      }
      back.remove(offset);
    }
    if (offset >= next) {
      next = offset + 1;
      if (early.remove(offset)) {
        early.headSet(offset).clear();
        return false;
      }
      early.headSet(offset).clear();
    }
    out.put(offset, holder);
    return true;
  }

  /// A record has arrived, whoever handed it out.
  void received(long offset) {
    if (offset < next) {
      out.remove(offset);
      back.remove(offset);
    } else if (early.size() < EARLY_MAX) {
      early.add(offset);
    }
  }

  /// Whatever holders of a kind hold comes back.
  void release(Predicate<Holder> which) {
    List<Long> offsets = new ArrayList<>();
    for (Map.Entry<Long, Holder> entry : out.entrySet()) {
      if (which.test(entry.getValue())) {
        offsets.add(entry.getKey());
      }
    }
    for (long offset : offsets) {
      out.remove(offset);
      back.add(offset);
    }
  }

  /// One record comes back, if that holder still holds it.
  void release(Holder holder, long offset) {
    if (out.remove(offset, holder)) {
      back.add(offset);
    }
  }

  Set<Holder> holders() {
    return Set.copyOf(out.values());
  }

  /// No record to hand out lies before this offset: the log begins later than it did, or there are
  /// only markers and aborted records.
  void startsAt(long logStart) {
    back.headSet(logStart).clear();
    early.headSet(logStart).clear();
    next = Math.max(next, logStart);
  }

  /// Everything before it has arrived, and not more is known.
  long safe() {
    long safe = next;
    if (!out.isEmpty()) {
      safe = Math.min(safe, out.firstKey());
    }
    return back.isEmpty() ? safe : Math.min(safe, back.first());
  }

  long committed() {
    return committed;
  }

  /// Offset to commit now, if there is one; one commit at a time, or an older one could win.
  OptionalLong beginCommit() {
    long safe = safe();
    if (isCommitting || safe <= committed) {
      return OptionalLong.empty();
    }
    isCommitting = true;
    return OptionalLong.of(safe);
  }

  /// As [#beginCommit], also when the offset is committed already: so that it is not forgotten.
  OptionalLong beginRefresh() {
    if (isCommitting) {
      return OptionalLong.empty();
    }
    isCommitting = true;
    return OptionalLong.of(safe());
  }

  void commitEnded(long offset, boolean isDone) {
    isCommitting = false;
    if (isDone) {
      committed = Math.max(committed, offset);
    }
  }
}
