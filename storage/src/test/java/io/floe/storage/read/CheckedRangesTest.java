package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CheckedRangesTest {
  private final CheckedRanges ranges = new CheckedRanges();

  @Test
  void readersAtDifferentPositionsKeepTheirRanges() {
    for (long step = 0; step < 10; step++) {
      ranges.add(step * 10, step * 10 + 10, 0);
      ranges.add(500 + step * 10, 510 + step * 10, 0);
    }
    assertThat(ranges.covers(0, 100, 0)).isTrue();
    assertThat(ranges.covers(505, 600, 0)).isTrue();
    assertThat(ranges.covers(95, 101, 0)).isFalse();
    assertThat(ranges.covers(499, 510, 0)).isFalse();

    ranges.add(100, 500, 0);
    assertThat(ranges.covers(0, 600, 0)).isTrue();
  }

  @Test
  void aRangeExpiresWithItsOldestPart() {
    ranges.add(0, 10, 0);
    ranges.add(10, 20, CheckedRanges.FRESH_NANOS - 1);
    assertThat(ranges.covers(0, 20, CheckedRanges.FRESH_NANOS - 1)).isTrue();
    assertThat(ranges.covers(0, 10, CheckedRanges.FRESH_NANOS)).isFalse();

    ranges.add(20, 30, CheckedRanges.FRESH_NANOS);
    assertThat(ranges.covers(20, 30, CheckedRanges.FRESH_NANOS)).isTrue();
    assertThat(ranges.covers(0, 30, CheckedRanges.FRESH_NANOS)).isFalse();
  }

  @Test
  void theLeastRecentlyExtendedRangeGivesWay() {
    for (int i = 0; i <= CheckedRanges.RANGES_MAX; i++) {
      ranges.add(i * 100L, i * 100L + 10, 0);
    }
    assertThat(ranges.covers(0, 10, 0)).isFalse();
    assertThat(ranges.covers(100, 110, 0)).isTrue();
  }
}
