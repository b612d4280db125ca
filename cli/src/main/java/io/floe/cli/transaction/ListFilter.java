package io.floe.cli.transaction;

import io.floe.cli.output.CommandFailure;
import io.floe.model.transaction.TransactionState;
import io.floe.model.units.Durations;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The filters of `floe transaction list`.
///
/// @param states empty for all
/// @param minAgeMillis -1 for all
record ListFilter(Set<TransactionState> states, long minAgeMillis) {
  private static final String OPEN = "open";
  private static final List<TransactionState> OPEN_STATES =
      Arrays.stream(TransactionState.values()).filter(TransactionState::isOpen).toList();

  /// The values of `--state`, for the help and for shell completion.
  static final class StateNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.concat(
              Stream.of(OPEN),
              Arrays.stream(TransactionState.values()).map(TransactionState::label))
          .iterator();
    }
  }

  /// Errors: a usage [CommandFailure].
  static ListFilter parse(List<String> stateNames, @Nullable String minDuration) {
    Set<TransactionState> states = EnumSet.noneOf(TransactionState.class);
    stateNames.forEach(name -> states.addAll(named(name)));
    if (minDuration == null) {
      return new ListFilter(states, -1);
    }
    long millis =
        Durations.parseMillis(minDuration)
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "--min-duration "
                            + minDuration
                            + ": must be a duration with a unit, such as 500ms, 30s or 5m"));
    if (!OPEN_STATES.containsAll(states)) {
      throw CommandFailure.usage(
          "--min-duration selects open transactions, so --state must be open, Ongoing,"
              + " PrepareCommit or PrepareAbort");
    }
    // The protocol's filter also matches transactions that ended long ago.
    return new ListFilter(states.isEmpty() ? EnumSet.copyOf(OPEN_STATES) : states, millis);
  }

  private static List<TransactionState> named(String name) {
    String letters = name.strip().replaceAll("[-_]", "");
    if (letters.equalsIgnoreCase(OPEN)) {
      return OPEN_STATES;
    }
    for (TransactionState state : TransactionState.values()) {
      if (state.label().equalsIgnoreCase(letters)) {
        return List.of(state);
      }
    }
    throw CommandFailure.usage(
        "--state " + name + ": must be one of " + String.join(", ", new StateNames()));
  }
}
