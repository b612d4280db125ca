package io.floe.gateway.kafka.silence.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Node 2 of five.
final class LossTrackerTest {
  private final LossTracker tracker = new LossTracker(new NodeId(2));

  private @Nullable Loss at(long millis, Integer... silent) {
    List<NodeId> lost = List.of(silent).stream().map(NodeId::new).toList();
    List<NodeId> serving =
        IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).filter(id -> !lost.contains(id)).toList();
    return tracker.step(new LossTracker.View(serving, lost, 5), millis * 1_000_000);
  }

  private static Loss loss(int number, int node, long millis, int rank) {
    return new Loss(number, new NodeId(node), millis * 1_000_000, rank);
  }

  @Test
  void aSilenceIsOneLossThatEndsWithTheClientsTimeout() {
    assertThat(at(0)).isNull();
    assertThat(at(1_000, 1)).isEqualTo(loss(1, 1, 1_000, 0));
    assertThat(at(30_999, 1)).isEqualTo(loss(1, 1, 1_000, 0));
    assertThat(at(31_000, 1)).isNull();
    assertThat(at(600_000, 1)).isNull();
  }

  @Test
  void aNodeThatIsDownButNotSilentIsNoLoss() {
    List<NodeId> serving = List.of(new NodeId(2), new NodeId(3));
    assertThat(tracker.step(new LossTracker.View(serving, List.of(), 3), 0)).isNull();
  }

  @Test
  void aSecondNodeIsASecondLoss() {
    var _ = at(0, 5);
    assertThat(at(9_000, 4, 5)).isEqualTo(loss(2, 4, 9_000, 1));
    assertThat(at(9_100, 5)).as("one of them is still silent").isNotNull();
    assertThat(at(9_200)).isNull();
  }

  @Test
  void aFlappingNodeIsLostOnceAMinute() {
    int losses = 0;
    for (long millis = 0; millis < 120_000; millis += 4_000) {
      losses += at(millis, 3) == null ? 0 : 1;
      var _ = at(millis + 1_000, 3);
      assertThat(at(millis + 2_000)).isNull();
    }
    assertThat(losses).isEqualTo(2);
  }

  @Test
  void aLossThatPromptedNobodyHidesNoLaterOne() {
    var _ = at(0, 3);
    assertThat(at(50)).isNull();
    assertThat(at(5_000, 3)).isEqualTo(loss(2, 3, 5_000, 1));
  }

  @Test
  void aNodeThatIsCutOffReportsNoLossAlsoWhileItsPeersReturn() {
    var _ = at(0, 1);
    assertThat(at(50, 1, 3, 4, 5)).isNull();
    assertThat(at(9_000, 4, 5)).isNull();
  }
}
