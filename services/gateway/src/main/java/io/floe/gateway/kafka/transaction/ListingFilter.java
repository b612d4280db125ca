package io.floe.gateway.kafka.transaction;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.floe.model.transaction.TransactionDescription;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.jspecify.annotations.Nullable;

/// The filters of a ListTransactions request. An id must pass all that are set.
final class ListingFilter {
  private static final int PATTERN_LENGTH_MAX = 1000;

  /// RE2/J compiles a counted repetition to that many copies, and has no limit of its own.
  private static final long PATTERN_COPIES_MAX = 100_000;

  private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?0*(\\d{1,4}),?\\}");

  /// Kafka's names, with those of states that do not occur here.
  private static final Set<String> KNOWN_STATES =
      Arrays.stream(TransactionState.values())
          .map(state -> state == TransactionState.UNKNOWN ? "Dead" : state.toString())
          .collect(Collectors.toUnmodifiableSet());

  private final Set<String> states;
  private final Set<Long> producerIds;
  private final long durationMillis;
  private final @Nullable Pattern pattern;
  private final long nowMillis;

  /// @throws InvalidRegularExpression if the pattern is malformed or too large
  ListingFilter(ListTransactionsRequestData request, long nowMillis) {
    states = new HashSet<>(request.stateFilters());
    producerIds = new HashSet<>(request.producerIdFilters());
    durationMillis = request.durationFilter();
    String text = request.transactionalIdPattern();
    pattern = text == null || text.isEmpty() ? null : compile(text);
    this.nowMillis = nowMillis;
  }

  private static Pattern compile(String text) {
    if (isTooLarge(text)) {
      throw new InvalidRegularExpression("the pattern of transactional ids is too large");
    }
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      throw new InvalidRegularExpression("the pattern of transactional ids is malformed");
    }
  }

  static boolean isTooLarge(@Nullable String pattern) {
    return pattern != null && (pattern.length() > PATTERN_LENGTH_MAX || isTooRepetitive(pattern));
  }

  /// Only repetitions of groups can be nested. This assumes that all of those are.
  private static boolean isTooRepetitive(String text) {
    long nested = 1;
    long simple = 0;
    var counts = REPETITION.matcher(text);
    while (counts.find() && nested <= PATTERN_COPIES_MAX) {
      int count = Math.max(1, Integer.parseInt(counts.group(1)));
      if (counts.start() > 0 && text.charAt(counts.start() - 1) == ')') {
        nested *= count;
      } else {
        simple += count;
      }
    }
    return nested * (simple + text.length()) > PATTERN_COPIES_MAX;
  }

  List<String> unknownStates() {
    return states.stream().filter(state -> !KNOWN_STATES.contains(state)).sorted().toList();
  }

  boolean matches(TransactionDescription id) {
    return (states.isEmpty() || states.contains(id.state().label()))
        && (producerIds.isEmpty() || producerIds.contains(id.producer().id()))
        && (durationMillis < 0 || nowMillis - id.startMillis() > durationMillis)
        && (pattern == null || pattern.matches(id.transactionalId()));
  }
}
