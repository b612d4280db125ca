package io.floe.gateway.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendResult.Reason;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchInfo;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OvertakingBatchesTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final OvertakingBatches batches = new OvertakingBatches();

  private AppendResult answer(
      int partition, long producer, int epoch, int sequence, AppendResult result) {
    BatchInfo info = new BatchInfo(100, 1, 0, producer, (short) epoch, sequence);
    return batches.answer(new PartitionId(TOPIC, partition), info, result);
  }

  private Reason refuse(int partition, long producer, int epoch, int sequence) {
    AppendResult gap = new AppendResult.Refused(Reason.OUT_OF_ORDER_SEQUENCE, "a gap");
    return ((AppendResult.Refused) answer(partition, producer, epoch, sequence, gap)).reason();
  }

  @Test
  void reportsAGapOnlyForABatchThatWasRefusedBefore() {
    for (Reason expected :
        List.of(Reason.OVERLOADED, Reason.OUT_OF_ORDER_SEQUENCE, Reason.OUT_OF_ORDER_SEQUENCE)) {
      assertThat(refuse(0, 7, 0, 5)).isEqualTo(expected);
      assertThat(refuse(1, 7, 0, 5)).isEqualTo(expected);
      assertThat(refuse(0, 8, 0, 5)).isEqualTo(expected);
      assertThat(refuse(0, 7, 1, 5)).isEqualTo(expected);
      assertThat(refuse(0, 7, 0, 6)).isEqualTo(expected);
    }
  }

  @Test
  void passesOtherResultsOnAndDoesNotCountThem() {
    AppendResult acked = new AppendResult.Acked(3, 0, false);
    AppendResult fenced = new AppendResult.Refused(Reason.PRODUCER_FENCED, "an old epoch");

    assertThat(answer(0, 7, 0, 5, acked)).isSameAs(acked);
    assertThat(answer(0, 7, 0, 5, fenced)).isSameAs(fenced);
    assertThat(refuse(0, 7, 0, 5)).isEqualTo(Reason.OVERLOADED);
  }

  @Test
  void forgetsTheOldestBatchAtItsLimit() {
    for (int sequence = 0; sequence <= OvertakingBatches.BATCHES_MAX; sequence++) {
      refuse(0, 7, 0, sequence);
    }

    assertThat(refuse(0, 7, 0, 1)).isEqualTo(Reason.OUT_OF_ORDER_SEQUENCE);
    assertThat(refuse(0, 7, 0, 0)).isEqualTo(Reason.OVERLOADED);
  }
}
