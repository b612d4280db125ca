package io.floe.model.mirror;

import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a mirror copies, and from where. It holds no secret. A pattern must match a whole name.
///
/// @param source the source cluster's bootstrap servers
/// @param profile names a client profile in each node's `floe.mirror.profiles-dir`
/// @param rateBytes per second for the whole cluster; 0 for no limit
public record MirrorSpec(
    String source,
    @Nullable String profile,
    String topics,
    @Nullable String exclude,
    String groups,
    boolean copiesAcls,
    long rateBytes) {

  public static final String ALL_GROUPS = ".*";

  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (MirrorLimits.NAME_LENGTH_MAX - 1) + "}");

  /// Copies these topics and all their groups from a source without security.
  public static MirrorSpec of(String source, String topics) {
    return new MirrorSpec(source, null, topics, null, ALL_GROUPS, false, 0);
  }

  /// What is wrong with a mirror's or a profile's name, or null. No valid name leaves a directory.
  public static @Nullable String nameProblem(String what, String name) {
    return NAME.matcher(name).matches()
        ? null
        : "%s must be 1 to %s of A-Z, a-z, 0-9, '.', '_' and '-', and begin with a letter or a digit"
            .formatted(what, MirrorLimits.NAME_LENGTH_MAX);
  }

  /// What is wrong with it, or null. Only a proposer asks, because JDKs differ in their patterns.
  public @Nullable String problem() {
    if (rateBytes != 0 && rateBytes < MirrorLimits.RATE_BYTES_MIN) {
      return "the rate must be 0, for no limit, or at least 1 KiB a second";
    }
    return Stream.of(
            lengthProblem("the source", source),
            profile == null ? null : nameProblem("the profile's name", profile),
            patternProblem("topics", topics),
            exclude == null ? null : patternProblem("exclude", exclude),
            patternProblem("groups", groups))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable String lengthProblem(String what, String text) {
    return text.isEmpty() || text.length() > MirrorLimits.TEXT_LENGTH_MAX
        ? "%s must have 1 to %s characters, not %s"
            .formatted(what, MirrorLimits.TEXT_LENGTH_MAX, text.length())
        : null;
  }

  private static @Nullable String patternProblem(String field, String pattern) {
    String problem = lengthProblem("the " + field + " pattern", pattern);
    if (problem != null) {
      return problem;
    }
    try {
      Pattern.compile(pattern);
      return null;
    } catch (PatternSyntaxException e) {
      return "the %s pattern is not a regular expression: %s at position %s; .* matches any text"
          .formatted(field, e.getDescription(), e.getIndex());
    }
  }

  /// Selects topics by name, and never a cluster's internal ones.
  public Predicate<String> topicFilter() {
    Set<String> internal =
        Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");
    Predicate<String> selected =
        Pattern.compile(topics).asMatchPredicate().and(name -> !internal.contains(name));
    return exclude == null
        ? selected
        : selected.and(Pattern.compile(exclude).asMatchPredicate().negate());
  }

  public Predicate<String> groupFilter() {
    return Pattern.compile(groups).asMatchPredicate();
  }
}
