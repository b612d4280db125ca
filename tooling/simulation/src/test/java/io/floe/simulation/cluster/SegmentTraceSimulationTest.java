package io.floe.simulation.cluster;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.spec.RaftTraceCheck;
import io.floe.spec.SegmentTraceCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What the cores of the data plane do under the simulator is a behaviour of the TLA+
/// specification. Short runs: TLC takes a few seconds for each.
class SegmentTraceSimulationTest {
  private static final int STEPS = 500;
  private static final int SEEDS = 300;
  private static final int TRACES = 4;

  private static final int STEPS_WITH_A_BUG = 1_200;

  /// A node seldom cleans while it has a copy that its metadata does not know yet.
  private static final int STEPS_WITH_ORPHANS_CLEANED = 3_000;

  /// Runs with a planted bug that may have broken in the partition that is not traced.
  private static final int RUNS_ELSEWHERE_MAX = 3;

  private static final int LINES_MAX = 330;
  private static final int HEAP_MEGABYTES = 1024;
  private static final Pattern ACTION = Pattern.compile("\"action\":\"(\\w+)\"");

  /// What the checked traces must have in them.
  private static final Set<String> INTERESTING =
      Set.of(
          "roll",
          "seal",
          "second attempt",
          "CRASH",
          "in doubt",
          "RECOVER",
          "WIPE",
          "DAMAGE",
          "COPY",
          "REPLACE_REPLICA",
          "CLOSE",
          "READ");

  private record Run(long seed, List<String> lines, @Nullable String broken) {
    static Run of(long seed, @Nullable ClusterBug bug, int steps) {
      List<String> lines = new ArrayList<>();
      String broken = null;
      try {
        ClusterSimulation.run(new ClusterSimulation.Plan(seed, steps, bug), null, lines::add);
      } catch (BrokenInvariant invariant) {
        broken = String.valueOf(invariant.getMessage());
      }
      return new Run(seed, lines, broken);
    }

    Set<String> interesting() {
      Set<String> found = new TreeSet<>();
      for (String line : lines) {
        String action = action(line);
        found.add(action);
        if (action.equals("SEAL_AND_OPEN")) {
          found.add(line.contains("\"attempt\":0,") ? "roll" : "seal");
        }
        if (action.equals("DECIDE") && !line.contains("\"attempt\":1,")) {
          found.add("second attempt");
        }
        if (line.contains("\"doubt\":{")) {
          found.add("in doubt");
        }
      }
      found.retainAll(INTERESTING);
      return found;
    }

    static String action(String line) {
      Matcher matcher = ACTION.matcher(line);
      return matcher.find() ? matcher.group(1) : "";
    }
  }

  private static RaftTraceCheck.Verdict check(List<String> lines) {
    return SegmentTraceCheck.check(lines, HEAP_MEGABYTES);
  }

  /// Those that go through most, each time of what the ones before did not.
  private static List<Run> variedRuns() {
    List<Run> candidates =
        LongStream.rangeClosed(1, SEEDS)
            .mapToObj(seed -> Run.of(seed, null, STEPS))
            .filter(run -> run.lines().size() <= LINES_MAX)
            .collect(toCollection(ArrayList::new));
    List<Run> chosen = new ArrayList<>();
    Set<String> missing = new TreeSet<>(INTERESTING);
    while (chosen.size() < TRACES) {
      Run best =
          candidates.stream()
              .max(
                  Comparator.comparingLong(
                          (Run run) -> run.interesting().stream().filter(missing::contains).count())
                      .thenComparingInt(run -> run.interesting().size()))
              .orElseThrow();
      candidates.remove(best);
      chosen.add(best);
      missing.removeAll(best.interesting());
    }
    assertThat(missing).as("what no short run went through: take more seeds").isEmpty();
    return chosen;
  }

  @Test
  void whatTheCoresDoIsABehaviourOfTheSpecification() {
    List<Run> runs = variedRuns();
    for (Run run : Boolean.getBoolean("floe.test.full") ? runs : runs.subList(0, 1)) {
      assertThat(run.broken()).isNull();
      assertThat(check(run.lines()))
          .as("seed %s, %s", run.seed(), run.interesting())
          .isInstanceOf(RaftTraceCheck.Accepted.class);
    }
  }

  /// The short form of [#refusesWhatIsDoneWithAPlantedBug].
  @Test
  void refusesAnAcknowledgementBeforeTheSync() {
    refusesWhatIsDoneWithAPlantedBug(ClusterBug.ACK_BEFORE_THE_LOCAL_SYNC, "ADVANCE_HW");
  }

  static Stream<Arguments> bugs() {
    return Stream.of(
        arguments(ClusterBug.ACK_BEFORE_THE_LOCAL_SYNC, "ADVANCE_HW"),
        arguments(ClusterBug.APPEND_AFTER_A_PROPOSED_ROLL, "APPEND"),
        arguments(ClusterBug.SEGMENT_RESUMED_AFTER_RESTART, "APPEND"),
        arguments(ClusterBug.READS_EXPOSED_TO_THE_DURABLE_END, "READ"),
        arguments(ClusterBug.RECOVERY_QUORUM_ONE_LESS, "DECIDE"),
        arguments(ClusterBug.OFFSET_REASSIGNED_AFTER_FAILURE, "APPEND"),
        arguments(ClusterBug.ORPHANS_CLEANED_BY_OLDER_METADATA, "FENCE|CRASH"));
  }

  /// The mistakes that can be seen in what is done. The simulator's own checkers end these runs;
  /// the line that the specification refuses is among the last.
  @ParameterizedTest
  @MethodSource("bugs")
  @Tag("full")
  void refusesWhatIsDoneWithAPlantedBug(ClusterBug bug, String refusedAction) {
    int steps =
        bug == ClusterBug.ORPHANS_CLEANED_BY_OLDER_METADATA
            ? STEPS_WITH_ORPHANS_CLEANED
            : STEPS_WITH_A_BUG;
    // The checkers see a wrong end only when it is committed.
    String lastAction = refusedAction.equals("DECIDE") ? "DECIDE|SEAL_AND_OPEN" : refusedAction;
    List<Run> runs =
        LongStream.rangeClosed(1, 400)
            .mapToObj(seed -> Run.of(seed, bug, steps))
            .filter(
                ran ->
                    ran.broken() != null
                        && ran.lines().size() <= LINES_MAX
                        && !ran.lines().isEmpty()
                        && Run.action(ran.lines().getLast()).matches(lastAction))
            .limit(1 + RUNS_ELSEWHERE_MAX)
            .toList();
    for (Run run : runs) {
      if (check(run.lines()) instanceof RaftTraceCheck.Rejected rejected) {
        assertThat(Run.action(rejected.line()))
            .as("seed %s: %s", run.seed(), run.broken())
            .matches(refusedAction);
        return;
      }
    }
    throw new AssertionError("accepted, or none: " + runs.stream().map(Run::seed).toList());
  }
}
