package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MessageFormats.Empty;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RollCallTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);

  @Test
  void keepsItsBytes() {
    assertBytes(
        StrandedSegments.ROLL.request(),
        new StrandedSegments.Roll(PARTITION, new SegmentId(4)),
        "0000000000000001 0000000000000002 00000003 0000000000000004");
    assertBytes(StrandedSegments.ROLL.response(), new Empty(), "");
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
