package io.floe.multijvm.fault;

import static io.floe.api.admin.TopicSegments.Replica.Status.LIVE;
import static io.floe.api.admin.TopicSegments.Replica.Status.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.TopicSegments.State;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WipeFaultTest {
  private static Segment sealed(Replica.Status... statuses) {
    List<Replica> replicas = new ArrayList<>();
    for (Replica.Status status : statuses) {
      replicas.add(new Replica(new NodeId(replicas.size() + 1), status));
    }
    return new Segment(
        0, new SegmentId(1), 1, 0, 10, new State.Sealed(false), new NodeId(1), replicas, 2, false);
  }

  @Test
  void waitsForASecondReplicaOfASealedSegment() {
    assertThat(WipeFault.hasSpareCopy(sealed(LIVE, LOST, LOST))).isFalse();
    assertThat(WipeFault.hasSpareCopy(sealed(LIVE, LIVE, LOST))).isTrue();
  }

  @Test
  void waitsForNoReplicaOfAnEvictedSegment() {
    assertThat(WipeFault.hasSpareCopy(sealed())).isTrue();
  }
}
