package io.floe.gateway.group;

import static io.floe.gateway.group.QueueNode.soon;
import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.Lag;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetReset;
import io.floe.api.share.ShareSession;
import io.floe.model.batch.Compression;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A share group's lag is what its next worker would get.
final class ShareLagTest {
  private static GroupDescription describe(QueueNode node) {
    return GroupNode.join(node.log.groups().admin().describe(Caller.NODE, "g"));
  }

  private static List<Long> lags(QueueNode node) {
    return describe(node).partitions().stream().map(each -> each.lag().records()).toList();
  }

  @Test
  void aPartitionThatWasAddedCountsFromItsStart() {
    try (QueueNode node = new QueueNode("")) {
      node.log.addPartitions("t", 2);
      node.log.memory("t", 1).fill(5, 5);

      assertThat(lags(node)).containsExactly(0L, 5L);
      Lag total = describe(node).summary().lagByTopic().get("t");
      assertThat(total.records()).isEqualTo(5);
      assertThat(total.millis()).isPositive();
      List<OffsetReset> skip = List.of(new OffsetReset("t", 1, new OffsetReset.Latest()));
      assertThat(
              GroupNode.join(node.log.groups().admin().resetOffsets(Caller.NODE, "g", skip, true)))
          .map(OffsetChange::lagRecordsBefore)
          .containsExactly(5L);
    }
  }

  @ParameterizedTest
  @CsvSource({"earliest, 3", "by_duration:PT1H, 2", "latest, 0"})
  void aPartitionThatWasNeverFetchedCountsFromWhereTheGroupWillStart(String reset, long lag) {
    try (QueueNode node = new QueueNode("", "share.auto.offset.reset", reset)) {
      node.records.fill(
          3, 1, Compression.NONE, offset -> offset == 0 ? 1 : System.currentTimeMillis());
      node.reset(-1);

      assertThat(lags(node)).containsExactly(lag);
    }
  }

  @Test
  void aGapIsCrossedAtOnceAndIsNoLag() {
    try (QueueNode node = new QueueNode("")) {
      long jump = 1L << 40;
      node.records.fill(2, 2);
      node.log.leaveGap("t", 0, jump);
      node.records.fill(2, 2);
      assertThat(lags(node)).containsExactly(4L);

      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 9)).containsExactly("0-1x1", jump + "-" + (jump + 1) + "x1");
      node.acknowledge(worker, jump, jump, ACCEPT);
      assertThat(lags(node)).containsExactly(3L);

      node.records.newEpoch();
      assertThat(node.acquire(node.open("b"), 9))
          .containsExactly("0-1x1", (jump + 1) + "-" + (jump + 1) + "x1");
    }
  }

  @Test
  @Tag("full")
  void aShareCoordinatorThatHangsMakesTheLagUnknown() {
    // Longer than a node waits for a coordinator, so each attempt ends with that node's timeout.
    try (QueueNode node = new QueueNode("kafka.share.coordinator.write.timeout.ms = 60000")) {
      node.records.fill(2, 2);
      ShareSession worker = node.open("a");
      node.acquire(worker, 1);
      node.states().holdCommits();
      var _ = node.send(worker, 0, 0, ACCEPT);
      soon().until(() -> node.states().heldCommits() == 1);

      assertThat(lags(node)).singleElement().isNull();
      node.states().commitHeld();
    }
  }
}
