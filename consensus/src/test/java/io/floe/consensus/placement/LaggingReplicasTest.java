package io.floe.consensus.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.placement.LaggingReplicas.Behind;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

class LaggingReplicasTest {
  private static final SegmentId SEGMENT = new SegmentId(5);
  private static final NodeId NODE = new NodeId(2);

  private final LaggingReplicas copies = new LaggingReplicas();

  private boolean isLate(int second, long durableEnd, long endOffset) {
    SortedMap<NodeId, SortedSet<SegmentId>> late =
        copies.check(
            durableEnd < endOffset
                ? List.of(new Behind(SEGMENT, NODE, durableEnd, endOffset))
                : List.of(),
            second * 1_000_000_000L);
    assertThat(late.keySet()).isSubsetOf(NODE);
    assertThat(late.values()).allMatch(segments -> segments.equals(Set.of(SEGMENT)));
    return !late.isEmpty();
  }

  @Test
  void copyOfABusySegmentIsAlwaysALittleBehindAndNotLate() {
    for (int second = 0; second < 20; second++) {
      assertThat(isLate(second, 100L * second - 10, 100L * second))
          .as("second %s", second)
          .isFalse();
    }
  }

  @Test
  void copyThatTakesNothingIsLateUntilItHasCaughtUp() {
    assertThat(isLate(0, 10, 20)).isFalse();
    assertThat(isLate(3, 10, 50)).isFalse();
    assertThat(isLate(4, 10, 60)).isTrue();
    assertThat(isLate(60, 10, 900)).isTrue();
    assertThat(isLate(61, 500, 910)).as("on its way").isTrue();
    assertThat(isLate(62, 920, 920)).isFalse();
    assertThat(isLate(63, 920, 930)).as("nothing is held against it").isFalse();
  }

  @Test
  void copyThatFollowsAtADistanceStaysLate() {
    for (int second = 5; second < 60; second++) {
      assertThat(isLate(second, 100L * (second - 10), 100L * second))
          .as("second %s", second)
          .isEqualTo(second >= 9);
    }
    // Near again, though never quite there.
    assertThat(isLate(60, 5_990, 6_000)).isTrue();
    assertThat(isLate(61, 6_090, 6_100)).isFalse();
  }
}
