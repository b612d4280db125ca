package io.floe.simulation.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class MirrorSimulationTest {
  private record Catch(long seed, String invariant) {}

  @Test
  void keepsTheInvariantsThroughEveryCase() {
    Set<MirrorCase> cases = run(1, 60, 1);
    // Every fifth seed has a sparse source.
    cases.addAll(run(65, 300, 5));
    assertThat(cases).containsExactlyInAnyOrder(MirrorCase.values());
  }

  @Test
  @Tag("full")
  void keepsTheInvariantsInManySeeds() {
    assertThat(run(100, 5_000, 1)).containsExactlyInAnyOrder(MirrorCase.values());
  }

  private static Set<MirrorCase> run(int first, int last, int step) {
    Set<MirrorCase> cases = EnumSet.noneOf(MirrorCase.class);
    for (int seed = first; seed <= last; seed += step) {
      try {
        cases.addAll(MirrorSimulation.run(seed, MirrorBug.NONE, null).keySet());
      } catch (BrokenInvariant broken) {
        throw new AssertionError("./floe dev sim --mirror --seed " + seed, broken);
      }
    }
    return cases;
  }

  @Test
  void aSeedAlwaysTellsTheSameStory() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    MirrorSimulation.run(3, MirrorBug.NONE, first::add);
    MirrorSimulation.run(3, MirrorBug.NONE, second::add);
    assertThat(second).isNotEmpty().isEqualTo(first);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAPlantedBug(MirrorBug bug) {
    Catch expected =
        switch (bug) {
          case ABORTED_BATCH_KEPT, EXPECTED_OFFSET_IGNORED -> new Catch(1, CopiedLog.COMMITTED);
          case PRODUCER_ID_KEPT -> new Catch(1, CopiedLog.PLAIN);
          case GAP_FILLED_TO_HIGH_WATERMARK -> new Catch(1, CopiedLog.COMPLETE);
          case SOURCE_EPOCH_FORGOTTEN -> new Catch(7, CopiedLog.COMPLETE);
          case OLDER_EPOCH_TRUSTED -> new Catch(47, CopiedLog.ONE_HISTORY);
          case TOPIC_MATCHED_BY_NAME -> new Catch(36, CopiedLog.COMMITTED);
          case CLIENT_WRITES_WHILE_MIRRORED -> new Catch(1, CopiedLog.ORDER);
          case GROUP_OFFSET_UNCLAMPED -> new Catch(2, CopiedGroup.BOUNDED);
          case LOCAL_COMMIT_OVERWRITTEN -> new Catch(1, CopiedGroup.LOCAL_KEPT);
          case OFFSET_COPY_NOT_FENCED -> new Catch(8, MirrorSimulation.OFFSET_FINAL);
          case BROKER_DEFAULT_OMITTED -> new Catch(1, MirrorSimulation.SETTINGS);
          case PROMOTION_WITHOUT_RECHECK -> new Catch(34, MirrorSimulation.NOTHING_LOST);
          case UNPROVEN_COPY_TRUSTED -> new Catch(160, CopiedLog.COMPLETE);
          case NONE -> throw new IllegalArgumentException("not a bug");
        };
    assertThatThrownBy(() -> MirrorSimulation.run(expected.seed(), bug, null))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageStartingWith(expected.invariant());
  }
}
