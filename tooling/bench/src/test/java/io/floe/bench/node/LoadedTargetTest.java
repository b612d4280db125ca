package io.floe.bench.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.LoadResult;
import io.floe.bench.BenchException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class LoadedTargetTest {
  private static final Map<String, Long> FULL = Map.of("KAFKA_STORAGE_ERROR", 7L);

  @Test
  void fillingEndsWhenTheDiskIsFull() {
    Queue<LoadResult> steps = new ArrayDeque<>(List.of(step(5, Map.of()), step(0, FULL)));

    assertThatThrownBy(() -> LoadedTarget.fill(steps::remove, 10))
        .isInstanceOf(BenchException.class)
        .hasMessageContaining("KAFKA_STORAGE_ERROR");
  }

  @Test
  void fillingGoesOnAfterAStallOrSomeErrors() {
    Queue<LoadResult> steps =
        new ArrayDeque<>(List.of(step(0, Map.of()), step(5, FULL), step(5, Map.of())));

    LoadedTarget.fill(steps::remove, 10);

    assertThat(steps).isEmpty();
  }

  private static LoadResult step(long records, Map<String, Long> errors) {
    return new LoadResult(1, records, records, new Histogram(1), errors);
  }
}
