package io.floe.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.bug.ClusterBug;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The tests of the checkers: each planted bug must be caught, and by a checker that is about it.
class PlantedClusterBugsSimulationTest {
  private static final int SEEDS_MAX = 1000;
  private static final int STEPS = 3_000;

  @ParameterizedTest
  @EnumSource(ClusterBug.class)
  void isCaught(ClusterBug bug) {
    for (long tried = 0; tried < SEEDS_MAX; tried++) {
      long seed = (firstSeed(bug) - 1 + tried) % SEEDS_MAX + 1;
      String broken = brokenBy(new ClusterSimulation.Plan(seed, STEPS, bug, special(bug)));
      if (broken != null && !isBesides(bug, broken)) {
        assertThat(invariantsOf(bug)).as("seed %s: %s", seed, broken).anyMatch(broken::startsWith);
        assertThat(brokenBy(new ClusterSimulation.Plan(seed, STEPS, null, special(bug))))
            .as("seed %s without the bug", seed)
            .isNull();
        return;
      }
    }
    throw new AssertionError(bug + " was not caught by seeds 1 to " + SEEDS_MAX);
  }

  private static ClusterSimulation.Special special(ClusterBug bug) {
    return switch (bug) {
      // The counterexample that TLC found needs replicas that hear late of a roll to others.
      case LEADERSHIP_NOT_CHECKED, ASKED_WHILE_PROPOSED ->
          ClusterSimulation.Special.UNINFORMED_WRITERS;
      case HANDOVER_NOT_REPEATED_AFTER_A_ROLL -> ClusterSimulation.Special.HANDOVERS;
      case UNSYNCED_NOT_IN_DOUBT -> ClusterSimulation.Special.WRITTEN;
      // Most repairs resume, so it takes many for one to fail when nothing else causes a plan.
      case NO_PLAN_AFTER_A_REPAIR_BACKOFF -> ClusterSimulation.Special.ASSIGNMENTS;
      case WRITER_NOT_STOPPED_BY_A_FENCE,
          DOWN_REPLICA_COUNTED_AS_LOST,
          BELOW_QUORUM_WITHOUT_DAMAGE ->
          ClusterSimulation.Special.HARD_SEALS;
      // No other replica can make up for the mistake.
      case SEALED_BELOW_THE_DURABLE_END, TORN_BATCH_KEPT ->
          ClusterSimulation.Special.SINGLE_REPLICA;
      default -> ClusterSimulation.Special.NONE;
    };
  }

  /// Side effects of a planted bug that it is not planted for. An older attempt's write also takes
  /// a replica from a newer fence, which then gets no answer. A resumed writer takes its whole file
  /// for committed, so it may break I1 or I3 before its first append.
  private static boolean isBesides(ClusterBug bug, String broken) {
    return (bug == ClusterBug.RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT && broken.startsWith("liveness"))
        || (bug == ClusterBug.SEGMENT_RESUMED_AFTER_RESTART && broken.matches("(?s)I[13] .*"));
  }

  /// Seeds at which a checker, or a shell, of the simulator was at fault and blamed something that
  /// the planted bug cannot break.
  @ParameterizedTest
  @CsvSource({"SEALERS_PREEMPT_EACH_OTHER, 144", "LEADERSHIP_NOT_CHECKED, 393"})
  void breaksNothingElse(ClusterBug bug, long seed) {
    String broken = brokenBy(new ClusterSimulation.Plan(seed, STEPS, bug));
    if (broken != null) {
      assertThat(invariantsOf(bug)).as(broken).anyMatch(broken::startsWith);
    }
  }

  /// A seed that catches the bug. If the random draws change, the search goes on from here through
  /// all seeds and only takes longer.
  private static long firstSeed(ClusterBug bug) {
    return switch (bug) {
      case RECOVERY_QUORUM_ONE_LESS -> 16;
      case NO_ATTEMPT_CHECK_AT_THE_COMMIT -> 334;
      case WIPED_STORE_COUNTS -> 479;
      case APPEND_AFTER_A_PROPOSED_ROLL -> 26;
      case PAGE_CACHE_COUNTED_DURABLE -> 69;
      case IN_DOUBT_MARK_LOST -> 22;
      case UNSYNCED_NOT_IN_DOUBT -> 102;
      case DAMAGED_COUNTED_AS_SHORT -> 50;
      case FENCE_WITHOUT_CREATING -> 331;
      case ORPHANS_CLEANED_BY_OLDER_METADATA -> 76;
      case OFFSET_REASSIGNED_AFTER_FAILURE -> 65;
      case SEALERS_PREEMPT_EACH_OTHER -> 5;
      case LEADERSHIP_NOT_CHECKED -> 147;
      case ASKED_WHILE_PROPOSED -> 217;
      case FORMER_STORE_REGISTERED_LATE -> 348;
      case LOST_SESSION_NEVER_RESTORED -> 17;
      case WRITER_NOT_STOPPED_BY_A_FENCE -> 36;
      case DOWN_REPLICA_COUNTED_AS_LOST -> 10;
      case BELOW_QUORUM_WITHOUT_DAMAGE -> 10;
      case NO_PLAN_AFTER_A_LIVENESS_CHANGE -> 2;
      case NO_PLAN_AFTER_A_REPAIR_BACKOFF -> 50;
      case DAMAGE_FORGOTTEN_AFTER_A_FAILED_REPAIR -> 5;
      case SEALED_BELOW_THE_DURABLE_END -> 3;
      case TORN_BATCH_KEPT -> 28;
      default -> 1;
    };
  }

  private static @Nullable String brokenBy(ClusterSimulation.Plan plan) {
    try {
      ClusterSimulation.run(plan, null);
      return null;
    } catch (BrokenInvariant broken) {
      return String.valueOf(broken.getMessage());
    }
  }

  private static List<String> invariantsOf(ClusterBug bug) {
    return switch (bug) {
      case FENCE_NOT_PERSISTED, TAIL_READ_BEFORE_THE_FENCE, FENCE_WITHOUT_CREATING ->
          List.of("I4", "I5");
      case RECOVERY_QUORUM_ONE_LESS, DAMAGED_COUNTED_AS_SHORT, DOWN_REPLICA_COUNTED_AS_LOST ->
          List.of("I4");
      case WRITER_NOT_STOPPED_BY_A_FENCE -> List.of("I4", "I5", "I19");
      case WIPED_STORE_COUNTS -> List.of("I4", "I5", "I7", "I13");
      case NO_ATTEMPT_CHECK_AT_THE_COMMIT -> List.of("I4", "I6", "I7");
      case RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT, BELOW_QUORUM_WITHOUT_DAMAGE -> List.of("I7");
      case READS_EXPOSED_TO_THE_DURABLE_END -> List.of("I10");
      case SEGMENT_RESUMED_AFTER_RESTART -> List.of("I2");
      case APPEND_AFTER_A_PROPOSED_ROLL -> List.of("I5");
      case ACK_BEFORE_THE_LOCAL_SYNC, DUPLICATE_ACKED_BEFORE_COMMIT -> List.of("I3");
      case PAGE_CACHE_COUNTED_DURABLE -> List.of("I1", "I3", "I4", "I7", "I19");
      // Without its mark a copy that was torn after it counted as final is none.
      case IN_DOUBT_MARK_LOST -> List.of("I4", "I7", "I19");
      case UNSYNCED_NOT_IN_DOUBT, TRUNCATED_BEFORE_THE_SEAL -> List.of("I4", "I19");
      case NEXT_OPENED_BEFORE_THE_SEAL -> List.of("I2", "I18");
      case ORPHANS_CLEANED_BY_OLDER_METADATA -> List.of("I4", "I5", "I19");
      // The second writer of a segment starts at its base offset again.
      case INCARNATION_REUSED -> List.of("I1", "I2", "I4", "I5");
      case OFFSET_REASSIGNED_AFTER_FAILURE -> List.of("I1");
      case HANDOVER_NOT_REPEATED_AFTER_A_ROLL -> List.of("handover");
      case PRODUCER_STATE_MISSING -> List.of("I18");
      // What one copy holds under a wrong digest no other one takes: a seal may never end.
      case DIGEST_NOT_CHECKED -> List.of("I1", "I6", "I9", "liveness");
      case SEALERS_PREEMPT_EACH_OTHER,
          LOST_SESSION_NEVER_RESTORED,
          IDLE_REPLICA_IGNORES_A_FENCE,
          NO_SEAL_AFTER_A_WRITER_RESTART,
          NO_PLAN_AFTER_A_REPAIR_BACKOFF,
          DAMAGE_FORGOTTEN_AFTER_A_FAILED_REPAIR,
          NO_PLAN_AFTER_A_LIVENESS_CHANGE ->
          List.of("liveness");
      case LEADERSHIP_NOT_CHECKED, ASKED_WHILE_PROPOSED -> List.of("I20");
      case FORMER_STORE_REGISTERED_LATE -> List.of("I13");
      case DEDUPE_WINDOW_LOST -> List.of("I11");
      case WRONG_OFFSET_FOR_DUPLICATE -> List.of("I16");
      case HIGH_WATERMARK_GOES_BACK -> List.of("high watermark");
      case EPOCH_KEPT_BY_A_NEW_PROCESS -> List.of("I2 ");
      case SEALED_BELOW_THE_DURABLE_END -> List.of("I4");
      case TORN_BATCH_KEPT -> List.of("I7");
    };
  }
}
