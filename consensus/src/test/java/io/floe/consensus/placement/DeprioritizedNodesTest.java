package io.floe.consensus.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import org.junit.jupiter.api.Test;

class DeprioritizedNodesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final NodeId NODE = new NodeId(2);

  private final DeprioritizedNodes deprioritized = new DeprioritizedNodes();

  private boolean isDeprioritized(long atSecond) {
    return deprioritized.at(atSecond * SECOND).contains(NODE);
  }

  @Test
  void aFullNodeIsSparedAsLongAsItSaysSo() {
    assertThat(isDeprioritized(0)).isFalse();
    deprioritized.full(NODE, 0);
    deprioritized.full(NODE, 8 * SECOND);
    assertThat(isDeprioritized(17)).isTrue();
    assertThat(isDeprioritized(18)).isFalse();
  }

  @Test
  void whoIsLeftBehindAgainSoonAfterItsReturnIsSparedTwiceAsLong() {
    deprioritized.leftBehind(NODE, 0, false);
    deprioritized.leftBehind(NODE, 30 * SECOND, false); // by another partition
    assertThat(isDeprioritized(59)).isTrue();
    assertThat(isDeprioritized(60)).isFalse();
    deprioritized.leftBehind(NODE, 100 * SECOND, false);
    assertThat(isDeprioritized(219)).isTrue();
    assertThat(isDeprioritized(220)).isFalse();
    deprioritized.leftBehind(NODE, 1_000 * SECOND, false);
    assertThat(isDeprioritized(1_059)).isTrue();
    assertThat(isDeprioritized(1_060)).as("it had kept up for long").isFalse();
  }

  @Test
  void whoIsSlowCountsForAQuorumAndWhoTookNothingDoesNotForAWhile() {
    deprioritized.leftBehind(NODE, 0, false);
    assertThat(deprioritized.excluded(SECOND)).isEmpty();
    deprioritized.leftBehind(NODE, 55 * SECOND, true); // by another partition
    assertThat(deprioritized.excluded(64 * SECOND)).containsExactly(NODE);
    assertThat(isDeprioritized(64)).as("whoever takes nothing is spared").isTrue();
    assertThat(deprioritized.excluded(65 * SECOND)).isEmpty();
    deprioritized.full(NODE, 70 * SECOND);
    assertThat(deprioritized.excluded(71 * SECOND)).containsExactly(NODE);
  }
}
