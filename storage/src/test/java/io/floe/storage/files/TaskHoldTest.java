package io.floe.storage.files;

import static io.floe.storage.files.TaskHold.BURST_SEGMENTS;
import static io.floe.storage.files.TaskHold.HOLD_NANOS_MAX;
import static io.floe.storage.files.TaskHold.QUIET_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TaskHoldTest {
  /// A monotonic clock may start anywhere.
  private static final long START = -3 * HOLD_NANOS_MAX;

  private final TaskHold hold = new TaskHold();

  @Test
  void aFewSegmentsHoldNothing() {
    hold.served(BURST_SEGMENTS - 1, START);
    assertThat(hold.leftNanos(START)).isZero();
  }

  @Test
  void tasksWaitUntilTheLastBurstIsLongEnoughAgo() {
    hold.served(BURST_SEGMENTS, START);
    hold.queueEmpty(START + 1);
    assertThat(hold.leftNanos(START + 1)).isEqualTo(QUIET_NANOS - 1);
    hold.served(BURST_SEGMENTS, START + 5);
    assertThat(hold.leftNanos(START + QUIET_NANOS)).isEqualTo(5);
    assertThat(hold.leftNanos(START + QUIET_NANOS + 6)).isZero();
  }

  @Test
  void aLargeFailoverMayHaveLongerGapsAndLastLonger() {
    hold.fenced(TaskHold.LARGE_SEGMENTS, START);
    assertThat(hold.leftNanos(START)).isEqualTo(QUIET_NANOS);
    hold.fenced(TaskHold.LARGE_SEGMENTS, START);
    assertThat(hold.leftNanos(START)).isEqualTo(2 * QUIET_NANOS);
    hold.fenced(100_000, START);
    assertThat(hold.leftNanos(START)).isEqualTo(TaskHold.STRETCH_MAX * QUIET_NANOS);
    long end = START + TaskHold.STRETCH_MAX * HOLD_NANOS_MAX;
    hold.served(BURST_SEGMENTS, end - 1);
    assertThat(hold.leftNanos(end - 1)).isEqualTo(1);

    hold.queueEmpty(end);
    hold.fenced(BURST_SEGMENTS, end);
    assertThat(hold.leftNanos(end)).isEqualTo(QUIET_NANOS);
  }

  @Test
  void endlessBurstsHoldTasksAgainOnlyAfterTheQueueHasDrained() {
    for (long passed = 0; passed < 2 * HOLD_NANOS_MAX; passed += QUIET_NANOS / 2) {
      hold.served(BURST_SEGMENTS, START + passed);
      assertThat(hold.leftNanos(START + passed) > 0).isEqualTo(passed < HOLD_NANOS_MAX);
    }
    long now = START + 2 * HOLD_NANOS_MAX;
    hold.queueEmpty(now);
    hold.served(BURST_SEGMENTS, now);
    assertThat(hold.leftNanos(now)).isEqualTo(QUIET_NANOS);
  }
}
