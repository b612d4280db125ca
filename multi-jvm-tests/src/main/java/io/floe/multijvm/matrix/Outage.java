package io.floe.multijvm.matrix;

import io.floe.multijvm.check.Operation;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.MirrorWorkload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// How long clients had to do without: the longest times in which no change was acknowledged to
/// anybody.
///
/// @param medianMillis of the longest time within each fault
/// @param worstMillis of all
/// @param worstFault what was going on then
record Outage(long medianMillis, long worstMillis, String worstFault) {
  private static final long MILLI = 1_000_000;

  static Outage of(List<Event> history) {
    List<Long> acknowledged = new ArrayList<>();
    for (Operation operation : Operation.of(history)) {
      if (operation.outcome() == Event.Type.OK && isChange(operation)) {
        acknowledged.add(operation.returnedNanos());
      }
    }
    Collections.sort(acknowledged);
    List<Long> longest = new ArrayList<>();
    long worst = 0;
    String worstFault = "";
    Event injected = null;
    // Two faults that overlap count as one, from the first beginning to the last end.
    int active = 0;
    String fault = "";
    for (Event event : history) {
      if (!event.process().equals(History.NEMESIS)) {
        continue;
      }
      if (event.function().equals("inject")) {
        boolean isFirst = active++ == 0;
        injected = isFirst ? event : injected;
        fault = isFirst ? event.note() : event.note() + " during " + fault;
      } else if (event.function().equals("end") && --active == 0 && injected != null) {
        long gap = longestGap(acknowledged, injected.nanos(), event.nanos());
        longest.add(gap);
        if (gap > worst) {
          worst = gap;
          worstFault = fault;
        }
        injected = null;
      }
    }
    Collections.sort(longest);
    long median = longest.isEmpty() ? 0 : longest.get(longest.size() / 2);
    return new Outage(median / MILLI, worst / MILLI, worstFault);
  }

  /// A mirror's changes show in the reads of its copy, not in the writes to its source.
  private static boolean isChange(Operation operation) {
    return MirrorWorkload.isOurs(operation)
        ? MirrorWorkload.isArrival(operation)
        : !operation.argument().isEmpty();
  }

  /// Counts a gap that begins within the fault to its end, which may be after it.
  private static long longestGap(List<Long> times, long from, long to) {
    long last = from;
    long longest = 0;
    for (long time : times) {
      if (time >= from && last < to) {
        longest = Math.max(longest, time - last);
        last = time;
      }
    }
    return longest;
  }
}
