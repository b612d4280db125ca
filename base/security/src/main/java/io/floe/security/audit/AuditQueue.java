package io.floe.security.audit;

import io.floe.security.audit.AuditEvent.Kind;
import io.floe.security.audit.AuditEvent.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The events that wait for one file of the audit log, in bounded memory.
///
/// A login or denial is queued at once. Its repeats are then counted for an interval, and queued as
/// one entry. Each outcome has its own limit of distinct events in an interval, so that a flood of
/// one displaces no other. Changes are never aggregated. What does not fit is dropped and counted.
///
/// Thread-safety: any thread.
final class AuditQueue {
  static final int DISTINCT_MAX = 4_096;

  /// Roughly half the memory that queued changes may take.
  static final long CHANGE_CHARS_MAX = 8 << 20;

  private static final int ENTRY_OVERHEAD_CHARS = 100;

  private final long intervalNanos;
  private final Map<Outcome, Map<AuditEvent, Repeats>> recent = new EnumMap<>(Outcome.class);
  private List<Entry> entries = new ArrayList<>();
  private long changeChars;
  private long dropped;

  /// @param timeMillis of the last occurrence
  record Entry(AuditEvent event, long timeMillis, long count) {}

  private static final class Repeats {
    final long sinceNanos;
    long lastMillis;
    long count;

    Repeats(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  AuditQueue(Duration repeatInterval) {
    intervalNanos = repeatInterval.toNanos();
  }

  synchronized void offer(AuditEvent event, long nowMillis, long nowNanos) {
    if (event.kind() == Kind.CHANGE) {
      int chars = ENTRY_OVERHEAD_CHARS + event.chars();
      if (changeChars + chars > CHANGE_CHARS_MAX) {
        dropped++;
        return;
      }
      changeChars += chars;
    } else {
      Map<AuditEvent, Repeats> same =
          recent.computeIfAbsent(event.outcome(), _ -> new LinkedHashMap<>());
      Repeats repeats = same.get(event);
      if (repeats != null) {
        repeats.count++;
        repeats.lastMillis = nowMillis;
        return;
      }
      if (same.size() >= DISTINCT_MAX) {
        dropped++;
        return;
      }
      same.put(event, new Repeats(nowNanos));
    }
    entries.add(new Entry(event, nowMillis, 1));
  }

  /// Removes the new entries, and the repeats whose interval has ended.
  ///
  /// @param isLast ends every interval
  synchronized List<Entry> take(long nowNanos, boolean isLast) {
    List<Entry> taken = entries;
    entries = new ArrayList<>();
    changeChars = 0;
    for (Map<AuditEvent, Repeats> same : recent.values()) {
      Iterator<Map.Entry<AuditEvent, Repeats>> oldestFirst = same.entrySet().iterator();
      while (oldestFirst.hasNext()) {
        Map.Entry<AuditEvent, Repeats> next = oldestFirst.next();
        Repeats repeats = next.getValue();
        if (!isLast && nowNanos - repeats.sinceNanos < intervalNanos) {
          break;
        }
        if (repeats.count > 0) {
          taken.add(new Entry(next.getKey(), repeats.lastMillis, repeats.count));
        }
        oldestFirst.remove();
      }
    }
    return taken;
  }

  /// Counts events that were taken and could not be written.
  synchronized void countDropped(long count) {
    dropped += count;
  }

  /// The number of all events that were ever dropped.
  synchronized long dropped() {
    return dropped;
  }
}
