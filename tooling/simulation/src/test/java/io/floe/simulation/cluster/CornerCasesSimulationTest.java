package io.floe.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.ClusterSimulation.Special;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The corner cases of the protocol, a test for each row of their table in
/// `docs/internals/replication.md` that a cluster can get into: runs seeds until, in one and the
/// same run, what makes the case up has happened and the cluster has dealt with it as that table
/// says. No run may break a promise.
///
/// Which row has which tests besides stands in `docs/internals/corner-cases.md`.
class CornerCasesSimulationTest {
  private static final int SEEDS_MAX = 400;
  private static final int STEPS = 3_000;

  /// Runs are the same for every case.
  private static final Map<ClusterSimulation.Plan, ClusterSimulation.Report> REPORTS =
      new HashMap<>();

  private static synchronized ClusterSimulation.Report run(ClusterSimulation.Plan plan) {
    return REPORTS.computeIfAbsent(
        plan,
        any -> {
          try {
            return ClusterSimulation.run(plan, null);
          } catch (BrokenInvariant broken) {
            throw new AssertionError(plan.toString(), broken);
          }
        });
  }

  /// @param together happen in one and the same run, at least once
  private static void endsWith(ClusterOutcome outcome, ClusterFault... together) {
    endsWith(Special.NONE, EnumSet.of(outcome), together);
  }

  private static void endsWith(
      Special special, Set<ClusterOutcome> outcomes, ClusterFault... together) {
    List<String> far = new ArrayList<>();
    for (long tried = 0; tried < SEEDS_MAX; tried++) {
      long seed = (firstSeed(outcomes) - 1 + tried) % SEEDS_MAX + 1;
      ClusterSimulation.Report report = run(new ClusterSimulation.Plan(seed, STEPS, null, special));
      List<Enum<?>> missing = new ArrayList<>();
      for (ClusterOutcome outcome : outcomes) {
        if (!report.outcomes().containsKey(outcome)) {
          missing.add(outcome);
        }
      }
      for (ClusterFault fault : together) {
        if (!report.faults().containsKey(fault)) {
          missing.add(fault);
        }
      }
      if (missing.isEmpty()) {
        assertThat(report.acked()).as("seed %d", seed).isPositive();
        return;
      }
      far.add(seed + " without " + missing);
    }
    throw new AssertionError(outcomes + " never came of " + List.of(together) + ": " + far);
  }

  /// A seed that has the rare outcome. If the random draws change, the search only takes longer.
  private static long firstSeed(Set<ClusterOutcome> outcomes) {
    return switch (outcomes.iterator().next()) {
      case OLD_WRITER_STOPPED -> 108;
      case STAYED_FENCED_WHEN_OPENED -> 134;
      case SEALED_BY_FORCE -> 94;
      case ROLL_GAVE_WAY_TO_A_SEAL -> 321;
      default -> 1;
    };
  }

  @Test
  void aSlowPausedOrCutOffWriterGetsNothingAcknowledgedOnceItIsFenced() {
    endsWith(ClusterOutcome.OLD_WRITER_STOPPED);
    endsWith(
        ClusterOutcome.UNKNOWN_BATCH_ACKED_LATER,
        ClusterFault.PROCESS_PAUSED,
        ClusterFault.WRITER_FENCED);
    endsWith(
        ClusterOutcome.UNKNOWN_BATCH_ACKED_LATER,
        ClusterFault.ONE_WAY_PARTITION,
        ClusterFault.WRITER_FENCED);
  }

  @Test
  void openSegmentsGoOnWhileTheMetadataIsAwayAndRollsWait() {
    endsWith(ClusterOutcome.ROLL_WAITED_FOR_THE_METADATA, ClusterFault.ACKED_WHILE_METADATA_AWAY);
  }

  @Test
  void aLaggingFollowerIsLeftOutOfARollAndRepaired() {
    endsWith(
        ClusterOutcome.LAGGARD_COMPLETED, ClusterFault.LAGGARD, ClusterFault.ROLL_LEAVES_ONE_OUT);
  }

  @Test
  void aLostReplicaOfASealedSegmentIsReplaced() {
    endsWith(ClusterOutcome.LOST_COPY_REPLACED, ClusterFault.STORE_WIPED);
  }

  @Test
  void aDamagedReplicaOfASealedSegmentIsMadeAnew() {
    endsWith(
        ClusterOutcome.DAMAGED_COPY_MADE_ANEW,
        ClusterFault.BIT_FLIP_IN_SEALED,
        ClusterFault.READ_OF_DAMAGED);
  }

  @Test
  void throttledMovesWaitForTheTargetAndTheSource() {
    endsWith(
        Special.ASSIGNMENTS,
        EnumSet.of(ClusterOutcome.REPAIR_PACED, ClusterOutcome.REPAIR_REFUSED_BY_A_BUSY_SOURCE),
        ClusterFault.REPLICA_REPLACED);
  }

  @Test
  void aSurplusReplicaGoesAfterAnotherOneWasVerified() {
    endsWith(Special.ASSIGNMENTS, EnumSet.of(ClusterOutcome.SURPLUS_REPLICA_VERIFIED));
  }

  @Test
  void aDamagedReplicaOfAnOpenSegmentIsFoundByItsRecovery() {
    endsWith(ClusterOutcome.SEALED_IN_SPITE_OF_DAMAGE, ClusterFault.BIT_FLIP_IN_OPEN);
  }

  @Test
  void aDamagedReplicaDoesNotBlockASealWithoutASpareNode() {
    endsWith(Special.HARD_SEALS, EnumSet.of(ClusterOutcome.SEALED_BELOW_THE_ACK_QUORUM));
  }

  @Test
  void ofTwoSealersOrOneThatDiesTheHighestAttemptCounts() {
    endsWith(
        ClusterOutcome.SEALED_BY_THE_HIGHEST_ATTEMPT,
        ClusterFault.SEALER_REPLACED,
        ClusterFault.FENCE_REFUSED);
  }

  @Test
  void whoDoesNotHearOfItsCommitReadsTheMetadata() {
    endsWith(
        ClusterOutcome.UNKNOWN_ROLL_FOUND_COMMITTED,
        ClusterFault.METADATA_REPLY_LOST,
        ClusterFault.SEAL_OUTCOME_UNKNOWN);
  }

  @Test
  void aPlannedRollThatRacesASealStepsDown() {
    endsWith(ClusterOutcome.ROLL_GAVE_WAY_TO_A_SEAL, ClusterFault.ROLL_RACED_A_SEAL);
  }

  @Test
  void aWipedDiskCountsInNoQuorum() {
    endsWith(ClusterOutcome.SEALED_WITHOUT_THE_WIPED_STORE, ClusterFault.STORE_WIPED);
  }

  @Test
  void aSealWaitsWhileTheRecoveryQuorumIsNotReachable() {
    endsWith(
        Special.FORCED_SEALS,
        EnumSet.of(ClusterOutcome.READ_WITHOUT_A_RECOVERY_QUORUM),
        ClusterFault.SEAL_WAITED_FOR_MORE,
        ClusterFault.APPEND_TO_NO_WRITER);
  }

  /// What is lost lies in the gap on record, no offset is given twice, and readers go on behind it.
  @Test
  void aForcedSealLosesNothingButWhatItsGapTellsOf() {
    endsWith(
        Special.FORCED_SEALS,
        EnumSet.of(
            ClusterOutcome.SEALED_BY_FORCE,
            ClusterOutcome.LOSS_ON_RECORD,
            ClusterOutcome.CONSUMER_CROSSED_THE_GAP));
  }

  @Test
  void aNewSessionReplacesWhatWasKnownOfAFollowerEvenIfItIsLess() {
    endsWith(
        ClusterOutcome.CAUGHT_UP_AFTER_REJOINING,
        ClusterFault.SESSION_BROKEN,
        ClusterFault.REJOINED_WITH_LESS);
  }

  @Test
  void aCopyIsKeptWhileItsNodeKnowsOlderMetadataOnly() {
    endsWith(ClusterOutcome.UNHEARD_COPY_KEPT, ClusterFault.OLDER_METADATA_AT_START);
  }

  @Test
  void aFenceThatComesBeforeOpenIsAppliedCreatesTheCopyFenced() {
    endsWith(
        Special.UNINFORMED_WRITERS,
        EnumSet.of(ClusterOutcome.STAYED_FENCED_WHEN_OPENED),
        ClusterFault.FENCED_BEFORE_OPEN);
  }

  @Test
  void startupRecoveryFinishesRepairsAndDeletesReplicas() {
    endsWith(ClusterOutcome.FINISHED_AT_STARTUP);
    endsWith(ClusterOutcome.FOUND_INCOMPLETE_AT_STARTUP);
    endsWith(ClusterOutcome.DELETED_AT_STARTUP);
  }

  @Test
  void startupRecoverySealsASegmentWithOneReplica() {
    endsWith(
        Special.SINGLE_REPLICA,
        EnumSet.of(ClusterOutcome.SEALED_AT_STARTUP),
        ClusterFault.POWER_LOST);
  }
}
