package io.floe.actors.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.tiering.PartitionLeaders.Ends;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);

  @Test
  void requestsForExportsKeepTheirBytes() {
    TopicId offsets = new TopicId(new UUID(5, 5));
    assertThat(LeaderRequests.export(offsets).request().encode(7)).containsExactly(2, 0, 0, 0, 7);
    assertThat(LeaderRequests.export(TopicId.SHARE_GROUP_STATE).request().encode(7))
        .containsExactly(3, 0, 0, 0, 7);
  }

  @Test
  void aFlushAndAnExportKeepTheirBytes() {
    assertBytes(
        LeaderRequests.FLUSH.request(),
        Map.of(PARTITION, 4L),
        "01 00000001 0000000000000001 0000000000000002 00000003 0000000000000004");
    assertBytes(
        LeaderRequests.FLUSH.response(),
        Map.of(PARTITION, new Ends(5, 6)),
        "00000001 0000000000000001 0000000000000002 00000003 0000000000000005"
            + " 0000000000000006");
    assertBytes(LeaderRequests.export(PARTITION.topic()).response(), new byte[] {7, 8}, "0708");
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }
}
