package io.floe.gateway.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.BatchHeader;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LastOffsetTest {
  @ParameterizedTest
  @ValueSource(ints = {-100, -12, Integer.MAX_VALUE})
  void leavesBatchesWithADamagedLengthToTheClient(int length) {
    ByteBuffer batches = ByteBuffer.allocate(2 * BatchHeader.SIZE_BYTES + 1);
    batches.putInt(Long.BYTES, length);

    assertThat(LastOffset.replacingEmptyTail((short) 17, batches)).isNull();
  }
}
