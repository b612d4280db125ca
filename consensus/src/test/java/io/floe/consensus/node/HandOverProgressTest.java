package io.floe.consensus.node;

import static io.floe.consensus.node.HandOverProgress.REDIRECT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HandOverProgressTest {
  private static final long DEADLINE = 2 * REDIRECT_NANOS;

  private final HandOverProgress progress = new HandOverProgress(DEADLINE, 7);

  @Test
  void aNodeWithNothingToHandOverDoesNotWait() {
    assertThat(progress.isOver(false, 8, 0)).isTrue();
  }

  @Test
  void aNodeWithoutProducersWaitsOnlyOneMoreCheck() {
    assertThat(progress.isOver(true, 7, 0)).isFalse();
    assertThat(progress.isOver(false, 7, 1)).isFalse();
    assertThat(progress.isOver(false, 7, 2)).isTrue();
  }

  @Test
  void aNodeThatRefusedAppendsKeepsServingItsProducers() {
    assertThat(progress.isOver(true, 7, 0)).isFalse();
    assertThat(progress.isOver(false, 7, 1)).isFalse();
    assertThat(progress.isOver(false, 8, REDIRECT_NANOS)).isFalse();
    assertThat(progress.isOver(false, 8, REDIRECT_NANOS + 1)).isTrue();
  }

  @Test
  void theDeadlineEndsAHandOverThatIsStuck() {
    assertThat(progress.isOver(true, 8, DEADLINE - 1)).isFalse();
    assertThat(progress.isOver(true, 8, DEADLINE)).isTrue();
  }
}
