package io.floe.consensus.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import org.junit.jupiter.api.Test;

class DeprioritizedNodesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final NodeId NODE = new NodeId(2);

  private final DeprioritizedNodes spared = new DeprioritizedNodes();

  private boolean isSpared(long atSecond) {
    return spared.at(atSecond * SECOND).contains(NODE);
  }

  @Test
  void aFullNodeIsSparedAsLongAsItSaysSo() {
    assertThat(isSpared(0)).isFalse();
    spared.full(NODE, 0);
    spared.full(NODE, 8 * SECOND);
    assertThat(isSpared(17)).isTrue();
    assertThat(isSpared(18)).isFalse();
  }

  @Test
  void whoIsLeftBehindAgainSoonAfterItsReturnIsSparedTwiceAsLong() {
    spared.leftBehind(NODE, 0, false);
    spared.leftBehind(NODE, 30 * SECOND, false); // by another partition
    assertThat(isSpared(59)).isTrue();
    assertThat(isSpared(60)).isFalse();
    spared.leftBehind(NODE, 100 * SECOND, false);
    assertThat(isSpared(219)).isTrue();
    assertThat(isSpared(220)).isFalse();
    spared.leftBehind(NODE, 1_000 * SECOND, false);
    assertThat(isSpared(1_059)).isTrue();
    assertThat(isSpared(1_060)).as("it had kept up for long").isFalse();
  }

  @Test
  void whoIsSlowCountsForAQuorumAndWhoTookNothingDoesNotForAWhile() {
    spared.leftBehind(NODE, 0, false);
    assertThat(spared.unable(SECOND)).isEmpty();
    spared.leftBehind(NODE, 55 * SECOND, true); // by another partition
    assertThat(spared.unable(64 * SECOND)).containsExactly(NODE);
    assertThat(isSpared(64)).as("whoever takes nothing is spared").isTrue();
    assertThat(spared.unable(65 * SECOND)).isEmpty();
    spared.full(NODE, 70 * SECOND);
    assertThat(spared.unable(71 * SECOND)).containsExactly(NODE);
  }
}
