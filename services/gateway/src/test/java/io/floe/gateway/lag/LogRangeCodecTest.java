package io.floe.gateway.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LogRangeCodecTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);

  @Test
  void keepsItsBytes() {
    assertBytes(
        LogRangeCodec.CALL.request(),
        new LogRangeCodec.Request(
            Lookup.TIMESTAMP_AT_OFFSET, Duration.ofMillis(4), Map.of(PARTITION, Set.of(5L))),
        "01 00000004 0000000000000001 0000000000000002 00000003 00000001" + " 0000000000000005");
    assertBytes(
        LogRangeCodec.CALL.request(),
        new LogRangeCodec.Request(Lookup.OFFSET_AT_TIMESTAMP, Duration.ofMillis(6), Map.of()),
        "02 00000006");
    assertBytes(
        LogRangeCodec.CALL.response(),
        Map.of(PARTITION, new LogRange(4, 5, Map.of(6L, 7L))),
        "0000000000000001 0000000000000002 00000003 0000000000000004"
            + " 0000000000000005 00000001 0000000000000006 0000000000000007");
    assertBytes(LogRangeCodec.CALL.response(), Map.<PartitionId, LogRange>of(), "");
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
