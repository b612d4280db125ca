package io.floe.simulation.command;

import io.floe.consensus.BrokenInvariant;
import java.io.PrintStream;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs the seeds of a simulation whose only options are the seeds and a planted bug.
final class SeedRange {
  private static final Pattern OPTIONS =
      Pattern.compile(
          "(?:--seed (\\d{1,18})|--seeds (\\d{1,18})\\.\\.(\\d{1,18}))(?: --bug (\\w+))?");

  /// Runs one seed, and returns how often each case occurred.
  interface Run<B, C> {
    Map<C, Long> run(long seed, B bug, @Nullable Consumer<String> story);
  }

  private SeedRange() {}

  /// Returns the exit code, as [SimulationCommand#run] does.
  ///
  /// @param line the options, without the one that chooses the simulation
  static <B extends Enum<B>, C extends Enum<C>> int run(
      String line, String usage, B noBug, Run<B, C> simulation, PrintStream out) {
    Matcher options = OPTIONS.matcher(line);
    String name =
        options.matches() ? Objects.requireNonNullElse(options.group(4), noBug.name()) : "";
    Set<B> bugs = EnumSet.allOf(noBug.getDeclaringClass());
    B bug =
        bugs.stream().filter(each -> each.name().equalsIgnoreCase(name)).findFirst().orElse(null);
    if (bug == null) {
      out.println("usage: " + usage + "; the bugs are " + bugs);
      return 2;
    }
    boolean isOne = options.group(1) != null;
    long first = Long.parseLong(options.group(isOne ? 1 : 2));
    long last = Long.parseLong(options.group(isOne ? 1 : 3));
    if (last < first) {
      out.println("--seeds " + first + ".." + last + " is empty");
      return 2;
    }
    Map<C, Long> cases = new TreeMap<>();
    for (long seed = first; seed <= last; seed++) {
      try {
        simulation
            .run(seed, bug, isOne ? out::println : null)
            .forEach((each, count) -> cases.merge(each, count, Long::sum));
      } catch (BrokenInvariant broken) {
        out.println("seed " + seed + ": BROKEN " + broken.getMessage());
        return 1;
      }
    }
    out.println("every invariant holds: " + cases);
    return 0;
  }
}
