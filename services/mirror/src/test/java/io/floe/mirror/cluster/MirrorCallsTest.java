package io.floe.mirror.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MirrorCallsTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);

  @Test
  void keepTheirBytes() {
    assertBytes(MirrorCalls.REPORT.request(), "m", "01 0001 6d");
    assertBytes(
        MirrorCalls.READ.request(),
        new MirrorCalls.Position(PARTITION, 4),
        "02 0000000000000001 0000000000000002 00000003 0000000000000004");
    assertBytes(
        MirrorCalls.READ.response(),
        Optional.of(new LocalCluster.Read(5, ByteBuffer.wrap(new byte[] {6, 7}))),
        "0000000000000005 0607");
    assertBytes(
        MirrorCalls.READ.response(),
        Optional.of(new LocalCluster.Read(8, ByteBuffer.allocate(0))),
        "0000000000000008");
    assertBytes(MirrorCalls.READ.response(), Optional.<LocalCluster.Read>empty(), "");
  }

  @Test
  void aReportKeepsItsJson() {
    String json =
        "{\"problem\":\"a\","
            + "\"partitions\":[{\"topic\":\"00000000-0000-0001-0000-000000000002\","
            + "\"index\":3,\"leaderEpoch\":4,\"endOffset\":5,\"checkedEpoch\":6,\"sourceEnd\":7,"
            + "\"lagMillis\":8,\"contactAgeMillis\":9,\"problem\":\"b\",\"gapOffsets\":10,"
            + "\"stalledMillis\":11}],\"sync\":{\"problems\":[\"c\"],\"notCopied\":[\"d\"],"
            + "\"clampedGroups\":[\"e\"],\"settingsNotCopied\":{\"f\":[\"g\"]},"
            + "\"writtenAtSource\":[\"h\"]}}";
    assertBytes(
        MirrorCalls.REPORT.response(),
        new NodeReport(
            "a",
            List.of(new PartitionProgress(new UUID(1, 2), 3, 4, 5, 6, 7, 8, 9, "b", 10, 11)),
            new SyncReport(
                List.of("c"), List.of("d"), List.of("e"), Map.of("f", List.of("g")), List.of("h"))),
        HexFormat.of().formatHex(json.getBytes(StandardCharsets.UTF_8)));
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
