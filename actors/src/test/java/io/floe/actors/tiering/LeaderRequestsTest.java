package io.floe.actors.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
  @Test
  void requestsForExportsKeepTheirBytes() {
    TopicId offsets = new TopicId(new UUID(5, 5));
    assertThat(LeaderRequests.exportRequest(new PartitionId(offsets, 7)).toBytes())
        .containsExactly(2, 0, 0, 0, 7);
    assertThat(
            LeaderRequests.exportRequest(new PartitionId(TopicId.SHARE_GROUP_STATE, 7)).toBytes())
        .containsExactly(3, 0, 0, 0, 7);
  }
}
