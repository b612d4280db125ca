package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks that the history of each versioned key is linearizable.
///
/// Each answer names a version, so no search is needed: the versions are the only order that can
/// explain the answers. It must agree with real time, and each version needs one writer.
///
/// | Function | Argument | Result |
/// |---|---|---|
/// | `append` | `EXPECTED VALUE` | `VERSION VALUE` if it is stored, else `LAST` |
/// | `read` | | `VERSION VALUE`, or `0` |
/// | `history` | | the values, separated by spaces |
public final class VersionCheck {
  public static final String APPEND = "append";
  public static final String READ = "read";
  public static final String HISTORY = "history";

  private final String key;
  private final List<Operation> operations;
  private final List<Finding> findings = new ArrayList<>();

  /// The appends by their values, which are unique.
  private final Map<String, Operation> appends = new HashMap<>();

  private final Map<Long, String> values = new HashMap<>();

  /// When the first append that expected each version began.
  private final Map<Long, Long> firstAttempts = new HashMap<>();

  private VersionCheck(String key, List<Operation> operations) {
    this.key = key;
    this.operations = operations;
  }

  public static List<Finding> findings(List<Event> history) {
    return Operation.of(history).stream()
        .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .flatMap(each -> new VersionCheck(each.getKey(), each.getValue()).check().stream())
        .toList();
  }

  private static String[] words(String text) {
    return text.isEmpty() ? new String[0] : text.split(" ", -1);
  }

  private static long expected(Operation append) {
    return Long.parseLong(words(append.argument())[0]);
  }

  private static long seen(Operation operation) {
    return operation.function().equals(HISTORY)
        ? words(operation.result()).length
        : Long.parseLong(words(operation.result())[0]);
  }

  private static boolean isStored(Operation operation) {
    return operation.function().equals(APPEND) && words(operation.result()).length == 2;
  }

  private List<Finding> check() {
    for (Operation append : operations) {
      if (append.function().equals(APPEND)) {
        appends.put(words(append.argument())[1], append);
        firstAttempts.putIfAbsent(expected(append), append.invokedNanos());
      }
    }
    List<Operation> answered =
        operations.stream().filter(each -> each.outcome() == Event.Type.OK).toList();
    answered.forEach(this::checkAnswer);
    checkOrder(answered);
    return findings;
  }

  private void checkAnswer(Operation operation) {
    String[] result = words(operation.result());
    long version = seen(operation);
    if (version > 0
        && firstAttempts.getOrDefault(version - 1, Operation.NEVER) > operation.returnedNanos()) {
      report("version from the future", operation);
    }
    if (operation.function().equals(HISTORY)) {
      for (int i = 0; i < result.length; i++) {
        checkValue(operation, i + 1L, result[i]);
      }
    } else if (result.length == 2) {
      checkValue(operation, version, result[1]);
    } else if (operation.function().equals(APPEND) && version == expected(operation)) {
      report("conflict without a cause", operation);
    }
  }

  private void checkValue(Operation witness, long version, String value) {
    Operation writer = appends.get(value);
    if (!values.computeIfAbsent(version, _ -> value).equals(value)) {
      report("two values of one version", witness);
    } else if (writer == null
        || expected(writer) != version - 1
        || writer.invokedNanos() > witness.returnedNanos()) {
      report("never written", witness);
    } else if (writer.outcome() != Event.Type.INFO && !isStored(writer)) {
      report("refused, and stored", writer);
    }
  }

  /// No operation sees less than one that had returned before it began.
  private void checkOrder(List<Operation> answered) {
    PriorityQueue<Operation> running =
        new PriorityQueue<>(Comparator.comparingLong(Operation::returnedNanos));
    long known = 0;
    for (Operation operation : answered) {
      while (!running.isEmpty() && running.element().returnedNanos() < operation.invokedNanos()) {
        known = Math.max(known, seen(running.remove()));
      }
      if (seen(operation) - (isStored(operation) ? 1 : 0) < known) {
        report("stale", operation);
      }
      running.add(operation);
    }
  }

  private void report(String rule, Operation operation) {
    findings.add(new Finding(rule, key, operation.toString()));
  }
}
