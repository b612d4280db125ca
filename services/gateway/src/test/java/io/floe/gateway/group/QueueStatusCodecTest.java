package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.share.QueueStatus;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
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

    assertThat(QueueStatuses.STATUS.request().encode(request)).isEqualTo(bytes);
    assertThat(QueueStatuses.STATUS.request().decode(bytes)).isEqualTo(request);
    assertThatThrownBy(() -> QueueStatuses.STATUS.request().decode(hex("03 ff")))
        .hasMessageContaining("unknown kind 3");
    assertThat(QueueStatuses.STATUS.failure().apply(new IllegalStateException("any"))).isEmpty();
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

    assertThat(QueueStatusCodec.RESPONSE.encode(Map.of(PARTITION, Optional.of(status))))
        .isEqualTo(bytes);
    assertThat(QueueStatusCodec.RESPONSE.decode(bytes).get(PARTITION))
        .get()
        .usingRecursiveComparison()
        .isEqualTo(status);
    assertThat(QueueStatusCodec.RESPONSE.decode(hex(PARTITION_HEX + "00")))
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

    assertThat(QueueStatusCodec.RESPONSE.encode(Map.of(PARTITION, Optional.of(status))))
        .hasSizeLessThan(11_000);
  }

  @Test
  void keepsThePlaceOfEveryFieldAndOmitsWhatIsMissing() {
    assertBytes(
        QueueStatusCodec.RESPONSE,
        Map.of(
            PARTITION,
            Optional.of(
                new QueueStatus(
                    new ShareStatus(
                        4,
                        5,
                        6,
                        7,
                        8,
                        9,
                        false,
                        List.of(new Blocker(10, RecordState.DELAYED, 11, null, 12, 13))),
                    Map.of(),
                    null))),
        "0000000000000001 0000000000000002 00000003 01 0000000000000004 00000005"
            + " 00000006 00000007 00000008 00000009 00 00 01 000000000000000a 0007"
            + " 44454c41594544 0000000b 00 000000000000000c 0000000d 00");
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
