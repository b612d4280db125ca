package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.share.QueueStatus;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareStatus;
import io.floe.model.share.ShareStatus.Blocker;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueStatusCodecTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);
  private static final String PARTITION_HEX = "0000000000000001 0000000000000002 00000003 ";

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  @Test
  void keepsTheBytesOfARequest() {
    var request = new QueueStatusCodec.Request("g", List.of(PARTITION));
    byte[] bytes = hex("01 000167 " + PARTITION_HEX);

    assertThat(QueueStatusCodec.encode(request)).isEqualTo(bytes);
    assertThat(QueueStatusCodec.decodeRequest(bytes)).isEqualTo(request);
    assertThat(QueueStatusCodec.decodeRequest(hex("02 ff")).partitions()).isEmpty();
  }

  @Test
  void keepsTheBytesOfAResponse() {
    Blocker blocker = new Blocker(9, RecordState.ACQUIRED, 2, "m", 7, 4);
    QueueStatus status =
        new QueueStatus(
            new ShareStatus(9, 1, 2, 3, 4, 5, true, List.of(blocker)), Map.of(9L, hex("ff")), "p");
    byte[] bytes =
        hex(
            PARTITION_HEX
                + "01 0000000000000009 00000001 00000002 00000003 00000004 00000005 01 01 000170 01"
                + "0000000000000009 00084143515549524544 00000002 01 00016d 0000000000000007"
                + "00000004 01 00000001ff");

    assertThat(QueueStatusCodec.encode(Map.of(PARTITION, Optional.of(status)))).isEqualTo(bytes);
    assertThat(QueueStatusCodec.decodeResponse(bytes).get(PARTITION))
        .get()
        .usingRecursiveComparison()
        .isEqualTo(status);
    assertThat(QueueStatusCodec.decodeResponse(hex(PARTITION_HEX + "00")))
        .isEqualTo(Map.of(PARTITION, Optional.empty()));
  }

  @Test
  void boundsAStatusWhateverClientsCallThemselves() {
    String text = "€".repeat(30_000);
    List<Blocker> blockers =
        LongStream.range(0, ShareStatus.BLOCKERS_MAX)
            .mapToObj(offset -> new Blocker(offset, RecordState.ARCHIVING, 1, text, 0, 1))
            .toList();
    Map<Long, byte[]> keys = new HashMap<>();
    blockers.forEach(each -> keys.put(each.offset(), new byte[QueueStatus.KEY_BYTES_MAX]));
    QueueStatus status =
        new QueueStatus(new ShareStatus(0, 0, 0, 0, 10, 10, false, blockers), keys, text);

    assertThat(QueueStatusCodec.encode(Map.of(PARTITION, Optional.of(status))))
        .hasSizeLessThan(11_000);
  }
}
