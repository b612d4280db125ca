package io.floe.simulation.share;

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

final class ShareSimulationTest {
  /// A seed that catches a bug, and the invariant that it breaks.
  private record Catch(long seed, String invariant) {}

  @Test
  void keepsTheInvariantsThroughEveryCase() {
    assertThat(run(1, 6)).containsExactlyInAnyOrder(ShareCase.values());
  }

  @Test
  @Tag("full")
  void keepsTheInvariantsInManySeeds() {
    assertThat(run(100, 1_099)).containsExactlyInAnyOrder(ShareCase.values());
  }

  private static Set<ShareCase> run(int first, int last) {
    Set<ShareCase> cases = EnumSet.noneOf(ShareCase.class);
    for (int seed = first; seed <= last; seed++) {
      try {
        cases.addAll(ShareSimulation.run(seed, ShareBug.NONE, null).keySet());
      } catch (BrokenInvariant broken) {
        throw new AssertionError("./floe dev sim --share --seed " + seed, broken);
      }
    }
    return cases;
  }

  @Test
  @Tag("full")
  void aSeedAlwaysTellsTheSameStory() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    ShareSimulation.run(3, ShareBug.NONE, first::add);
    ShareSimulation.run(3, ShareBug.NONE, second::add);
    assertThat(second).isNotEmpty().isEqualTo(first);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAPlantedBug(ShareBug bug) {
    Catch expected =
        switch (bug) {
          case CONFIRMS_BEFORE_COMMIT, RELOADS_WHOLE_BATCH ->
              new Catch(1, ShareChecks.ACCEPT_IS_FINAL);
          case LOADS_WITHOUT_FENCING, NO_LEADERSHIP_CHECK ->
              new Catch(6, ShareChecks.ACCEPT_IS_FINAL);
          case DELTAS_UNDER_CHECKPOINTS -> new Catch(16, ShareChecks.STATE_SURVIVES);
          case START_PASSES_UNFINISHED -> new Catch(1, ShareChecks.NOTHING_LOST);
          case STALE_TIMER_AFTER_RENEWAL -> new Catch(1, LockChecks.LOCK_LASTS);
          case ANOTHER_MEMBER_ACKNOWLEDGES -> new Catch(1, LockChecks.HOLDER_ONLY);
          case KEY_FREED_BY_RELEASE -> new Catch(1, ShareChecks.KEY_ORDER);
          case KEY_FREED_BY_UNCOMMITTED_ACCEPT, KEYS_NOT_REREAD ->
              new Catch(2, ShareChecks.KEY_ORDER);
          case FINISHED_BEFORE_DEAD_LETTER -> new Catch(1, ShareChecks.DEAD_LETTERS);
          case STALE_STATE_AFTER_RESET -> new Catch(2, ShareChecks.RESET_APPLIES);
          case RETURN_USES_DELIVERY -> new Catch(1, LockChecks.RETURN_IS_FREE);
          case NO_ISOLATION -> new Catch(1, LockChecks.ISOLATION);
          case NONE -> throw new IllegalArgumentException("not a bug");
        };

    assertThatThrownBy(() -> ShareSimulation.run(expected.seed(), bug, null))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageStartingWith(expected.invariant());
  }
}
