package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Judges a history of scheduled records for early, lost, doubled and cancelled deliveries. One
/// idempotent producer writes, so a key's operations are in the order of their invocations.
///
/// | Function | Argument | Result |
/// |---|---|---|
/// | `schedule` | the record's id and its due time | when it was acknowledged |
/// | `cancel` | | the same |
/// | `deliver` | the record's id | when it was received |
public final class ScheduleCheck {
  public static final String SCHEDULE = "schedule";
  public static final String CANCEL = "cancel";
  public static final String DELIVER = "deliver";

  /// By how much the cluster's time may be ahead of this process's.
  static final long CLOCK_ERROR_MILLIS = 100;

  private ScheduleCheck() {}

  public static List<Finding> findings(List<Event> history) {
    List<Operation> operations =
        Operation.of(history).stream()
            .sorted(Comparator.comparingLong(Operation::invokedNanos))
            .toList();
    Map<String, List<Operation>> deliveries =
        operations.stream()
            .filter(each -> each.function().equals(DELIVER))
            .collect(Collectors.groupingBy(Operation::argument, HashMap::new, Collectors.toList()));
    List<Finding> findings = new ArrayList<>();
    Map<String, Operation> successors = new HashMap<>();
    for (Operation write : operations.reversed()) {
      if (write.function().equals(SCHEDULE)) {
        String[] record = write.argument().split(" ", -1);
        List<Operation> copies =
            Objects.requireNonNullElse(deliveries.remove(record[0]), List.of());
        String fault = fault(write, Long.parseLong(record[1]), successors.get(write.key()), copies);
        if (fault != null) {
          findings.add(new Finding(fault, write.key(), write + " was delivered as " + copies));
        }
      }
      if (write.function().equals(SCHEDULE) || write.function().equals(CANCEL)) {
        successors.put(write.key(), write);
      }
    }
    deliveries
        .values()
        .forEach(
            copies ->
                findings.add(
                    new Finding("never scheduled", copies.getFirst().key(), copies.toString())));
    return findings;
  }

  private static @Nullable String fault(
      Operation write, long dueMillis, @Nullable Operation successor, List<Operation> copies) {
    if (copies.isEmpty()) {
      return write.outcome() == Event.Type.OK && successor == null ? "lost" : null;
    }
    if (copies.size() > 1) {
      return "doubled";
    }
    if (Long.parseLong(copies.getFirst().result()) + CLOCK_ERROR_MILLIS < dueMillis) {
      return "early";
    }
    return successor != null
            && successor.outcome() == Event.Type.OK
            && Long.parseLong(successor.result()) + CLOCK_ERROR_MILLIS < dueMillis
        ? "cancelled, and delivered"
        : null;
  }
}
