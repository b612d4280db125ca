package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.transit.Passage;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.AppendResult;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/// Which limit the refusal of an append is reported under.
final class AppendLimiterTest {
  private static final PartitionId ID = new PartitionId(new TopicId(new UUID(7, 7)), 0);
  private static final BatchInfo INFO = new BatchInfo(100, 1, 0, -1, (short) -1, -1);

  private final LimitRefusals refusals = new LimitRefusals();
  private final TestInbox<PartitionCommand> router = TestInbox.create();
  private final AppendLimiter limiter =
      new AppendLimiter(ID, 150, new TrafficMetrics(refusals).of(ID.topic()));

  private PartitionCommand.Append send(int bytes) {
    limiter.send(
        router.getRef(),
        ByteBuffer.allocate(bytes),
        INFO,
        0,
        null,
        Passage.DIRECT,
        () -> {},
        _ -> {});
    return (PartitionCommand.Append) router.receiveMessage();
  }

  private static void refuse(PartitionCommand.Append append, AppendRefusal reason) {
    append.onResult().accept(Refusals.of(ID, append, reason));
  }

  private List<String> limits() {
    return refusals.findings().stream()
        .map(Finding::what)
        .map(what -> what.substring(0, what.indexOf(" refused ")))
        .toList();
  }

  @Test
  void namesThePendingBytesAndNotTheDiskForAnAppendThatLostItsBytes() {
    var _ = send(100);
    refuse(send(100), AppendRefusal.NO_SPACE);
    assertThat(limits()).containsExactly("the setting floe.partition.pending-bytes-max");
  }

  @Test
  void namesTheMemoryForRecompressionAndTheDisk() {
    refuse(send(0), AppendRefusal.NO_SPACE);
    refuse(send(100), AppendRefusal.NO_SPACE);
    assertThat(limits())
        .containsExactly(
            "the limit on the memory for recompressed batches", "the limit on free disk space");
  }

  @Test
  void namesTheLimitsOfTheWriter() {
    send(100).onResult().accept(Refusals.full(ID, false));
    send(100).onResult().accept(Refusals.full(ID, true));
    String full = "10000 (open transactions per partition)";
    send(100).onResult().accept(new AppendResult.Refused(AppendResult.Reason.NOT_VERIFIED, full));
    assertThat(limits())
        .satisfiesExactly(
            open -> assertThat(open).contains("floe.partition.inflight-bytes-max"),
            rolling -> assertThat(rolling).contains("floe.partition.roll-queue-bytes-max"),
            gate -> assertThat(gate).contains("open transactions per partition"));
  }

  @Test
  void reportsNoRefusalThatHasAnotherCause() {
    refuse(send(100), AppendRefusal.UNKNOWN_PRODUCER);
    // The coordinator has reported this one.
    String relayed = "5 are open (floe.transactions.max-open)";
    send(100)
        .onResult()
        .accept(new AppendResult.Refused(AppendResult.Reason.NOT_VERIFIED, relayed));
    limiter.sendRefused(router.getRef(), INFO, () -> {});
    refuse((PartitionCommand.Append) router.receiveMessage(), AppendRefusal.NO_SPACE);
    assertThat(limits()).isEmpty();
  }
}
