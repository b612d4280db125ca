package io.floe.gateway.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class DeadLetterCallTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);

  @Test
  void keepsItsBytes() {
    assertBytes(
        DeadLetters.APPEND.request(),
        new DeadLetters.Append(PARTITION, ByteBuffer.wrap(new byte[] {9, 4, 5}, 1, 2)),
        "0000000000000001 0000000000000002 00000003 0405");
    assertBytes(DeadLetters.APPEND.response(), "", "");
    assertBytes(DeadLetters.APPEND.response(), "né", "6e c3a9");
  }

  @Test
  void aFailureIsNeverTakenForACommit() {
    assertThat(responseTo(new IllegalStateException("why"))).isEqualTo("why");
    assertThat(responseTo(new IllegalStateException(""))).contains("IllegalStateException");
  }

  private static String responseTo(Throwable failure) {
    return DeadLetters.APPEND.response().decode(DeadLetters.APPEND.failure().apply(failure));
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
