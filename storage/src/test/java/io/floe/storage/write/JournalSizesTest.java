package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JournalSizesTest {
  private static final long MIB = 1 << 20;

  @Test
  void plansForTheSegmentsOfTheCheckpointUpToTheLimit() {
    assertThat(JournalSizes.plannedBytes(16 * MIB, 600, 512 * MIB, false)).isEqualTo(225 * MIB);
    assertThat(JournalSizes.plannedBytes(16 * MIB, 60, 512 * MIB, true)).isEqualTo(60 * MIB);
    assertThat(JournalSizes.plannedBytes(16 * MIB, 10_000, 512 * MIB, false)).isEqualTo(512 * MIB);
  }

  @Test
  void plansNoGrowthForFewSegments() {
    assertThat(JournalSizes.plannedBytes(MIB, 7, 512 * MIB, false)).isEqualTo(MIB);
    assertThat(JournalSizes.plannedBytes(MIB, 8, 512 * MIB, false)).isEqualTo(3 * MIB);
  }

  @Test
  void neverPlansLessThanTheFilesHave() {
    assertThat(JournalSizes.plannedBytes(64 * MIB, 8, 512 * MIB, false)).isEqualTo(64 * MIB);
    assertThat(JournalSizes.plannedBytes(64 * MIB, 600, 0, false)).isEqualTo(64 * MIB);
  }

  @Test
  void growsOnlyJustAheadOfTheWritesAndOnlyToThePlannedSize() {
    assertThat(JournalSizes.isGrowthDue(64 * MIB, 52 * MIB, 225 * MIB)).isFalse();
    assertThat(JournalSizes.isGrowthDue(64 * MIB, 53 * MIB, 225 * MIB)).isTrue();
    assertThat(JournalSizes.isGrowthDue(64 * MIB, 63 * MIB, 64 * MIB)).isFalse();
  }
}
