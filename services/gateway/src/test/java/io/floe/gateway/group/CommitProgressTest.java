package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.GroupPartition;
import org.junit.jupiter.api.Test;

class CommitProgressTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void anOffsetStallsAMinuteAfterItsLastChangeOrTheElection() {
    CommitProgress progress = new CommitProgress(0);
    GroupPartition repeated = new GroupPartition("t", 0);
    GroupPartition advancing = new GroupPartition("t", 1);
    GroupPartition silent = new GroupPartition("t", 2);
    for (long second = 0; second <= 200; second += 5) {
      progress.committed("g", "t", 0, 7, second * SECOND);
      progress.committed("g", "t", 1, second, second * SECOND);
      assertThat(progress.isStalled("g", repeated, 0, second * SECOND)).isEqualTo(second > 60);
      assertThat(progress.isStalled("g", advancing, 0, second * SECOND)).isFalse();
      assertThat(progress.isStalled("g", silent, 100 * SECOND, second * SECOND))
          .isEqualTo(second > 160);
    }
  }
}
