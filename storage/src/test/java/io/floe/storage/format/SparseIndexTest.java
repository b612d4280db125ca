package io.floe.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SparseIndexTest {
  private static final int INTERVAL_BYTES = 16 << 10;

  @Test
  void thinnedAgainAndAgainItKeepsItsEndsAndEvenSteps() {
    SparseIndex index = new SparseIndex();
    index.thin(SparseIndex.IDLE_INTERVAL_BYTES);
    assertThat(index.size()).isZero();
    int entries = 8_192;
    for (int i = 0; i < entries; i++) {
      index.add(i, (long) i * INTERVAL_BYTES, i, i - 1);
      if (i % 1_000 == 7) {
        index.thin(SparseIndex.IDLE_INTERVAL_BYTES);
        assertThat(index.get(index.size() - 1).offset()).isEqualTo(i);
      }
    }
    index.thin(SparseIndex.IDLE_INTERVAL_BYTES);
    assertThat(index.size()).isLessThan(1_100);
    assertThat(index.get(0).offset()).isZero();
    for (int i = 1; i < index.size(); i++) {
      assertThat(index.get(i).position() - index.get(i - 1).position())
          .isLessThan(2 * SparseIndex.IDLE_INTERVAL_BYTES);
    }
    for (int i = 0; i < entries; i += 100) {
      SparseIndex.Entry near = index.floorByTimestamp(i);
      assertThat(near.maxTimestampBefore()).isLessThan(i);
      assertThat(near).isEqualTo(index.floorByOffset(i));
      assertThat(index.nextOffset(i)).isGreaterThan(i);
    }
  }
}
