package io.floe.gateway.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReturnedReadersTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);

  @Test
  void servesAReaderThatReturnsWithoutProgressForAWhile() {
    ReturnedReaders readers = new ReturnedReaders();
    readers.redirected(1, PARTITION, 10);

    assertThat(readers.hasReturned(2, PARTITION, 10, 0)).as("another client").isFalse();
    assertThat(readers.hasReturned(1, PARTITION, 20, 0)).as("it has read there").isFalse();
    assertThat(readers.hasReturned(1, PARTITION, 10, 0)).isTrue();
    assertThat(readers.hasReturned(1, PARTITION, 20, ReturnedReaders.SERVED_NANOS - 1)).isTrue();
    assertThat(readers.hasReturned(1, PARTITION, 20, ReturnedReaders.SERVED_NANOS)).isFalse();
  }
}
