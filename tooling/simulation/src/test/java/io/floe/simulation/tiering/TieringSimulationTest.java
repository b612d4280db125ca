package io.floe.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.tiering.TieringException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TieringSimulationTest {
  @Test
  void keepsTheInvariantsThroughEveryCase() {
    assertThat(run(1, 12)).containsExactlyInAnyOrder(TieringCase.values());
  }

  @Test
  @Tag("full")
  void keepsTheInvariantsInManySeeds() {
    assertThat(run(100, 400)).containsExactlyInAnyOrder(TieringCase.values());
  }

  private static Set<TieringCase> run(int first, int last) {
    Set<TieringCase> cases = EnumSet.noneOf(TieringCase.class);
    for (int seed = first; seed <= last; seed++) {
      try {
        cases.addAll(TieringSimulation.run(seed, TieringBug.NONE, null).keySet());
      } catch (BrokenInvariant broken) {
        throw new AssertionError("./floe dev sim --tiering --seed " + seed, broken);
      }
    }
    return cases;
  }

  @Test
  void aSeedAlwaysTellsTheSameStory() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    TieringSimulation.run(3, TieringBug.NONE, first::add);
    TieringSimulation.run(3, TieringBug.NONE, second::add);

    assertThat(second).isNotEmpty().isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({
    "EVICTS_BEFORE_POINT, 1, T1",
    "EVICTS_DAMAGED_OBJECT, 5, the object is intact",
    "OLD_SWEEP_NUMBER_ACCEPTED, 4, T2",
    "STALE_ROOT_ACCEPTED, 1, I8",
    "PINS_LISTED_EARLY, 1, T2",
    "PIN_NOT_CONFIRMED, 3, T2",
    "UNREADABLE_PAGE_COUNTS_AS_EMPTY, 7, T2",
    "OFFSETS_EXPORTED_LAST, 1, T4",
    "OPEN_TRANSACTIONS_IGNORED, 1, T4",
    "COMPACTS_BEYOND_UPLOADS, 1, compaction stays within the uploaded transactions"
  })
  void catchesAPlantedBug(TieringBug bug, long seed, String invariant) {
    assertThatThrownBy(() -> TieringSimulation.run(seed, bug, null))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining(invariant);
  }

  @Test
  void theMetadataDoesNotGrowWithTheStore() throws TieringException {
    List<PebibyteSimulation.Size> sizes = new ArrayList<>();

    PebibyteSimulation.run(new PebibyteSimulation.Plan(2, 600, 8), sizes::add);

    assertThat(sizes.getLast().remoteBytes())
        .isEqualTo(2 * 600 * 8 * PebibyteSimulation.SEGMENT_BYTES);
    assertThat(sizes.getLast().height()).isEqualTo(2);
    assertThat(sizes)
        .allSatisfy(size -> assertThat(size.chainEntries()).isEqualTo(8))
        .allSatisfy(size -> assertThat(size.snapshotBytes()).isLessThan(1_000));
  }
}
