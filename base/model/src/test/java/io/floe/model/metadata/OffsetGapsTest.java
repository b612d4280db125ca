package io.floe.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OffsetGapsTest {
  private static final OffsetGaps GAPS =
      new OffsetGaps(List.of(gap(0, 2), gap(5, 9), gap(9, 11), gap(12, 20)));
  private static final List<Long> COUNTED = List.of(2L, 3L, 4L, 11L, 20L, 21L, 22L, 23L, 24L);

  private static ForcedGap gap(long from, long to) {
    return new ForcedGap(new SegmentId(1), from, to, "test");
  }

  @Test
  void countsTheOffsetsOutsideTheGaps() {
    for (long from = 0; from < 25; from++) {
      for (long to = 0; to < 25; to++) {
        assertThat(GAPS.count(from, to))
            .as("%s to %s", from, to)
            .isEqualTo(LongStream.range(from, to).filter(COUNTED::contains).count());
      }
    }
  }

  @Test
  void aShiftPassesExactlySoManyCountedOffsets() {
    for (long offset = 0; offset < 25; offset++) {
      for (long distance = 0; distance < 12; distance++) {
        assertThat(GAPS.count(offset, GAPS.shift(offset, distance))).isEqualTo(distance);
        assertThat(GAPS.count(GAPS.shift(offset, -distance), offset))
            .isEqualTo(Math.min(distance, GAPS.count(0, offset)));
      }
    }
    assertThat(GAPS.shift(15, 0)).isEqualTo(15);
    assertThat(GAPS.shift(3, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    assertThat(GAPS.shift(30, Long.MIN_VALUE)).isZero();
  }
}
