package io.floe.actors.compaction.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.ReplicaId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CompactionCodecTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);
  private static final String PARTITION_HEX = "0000000000000001 0000000000000002 00000003";

  private static void assertBytes(CompactionMessage message, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(CompactionCodec.MESSAGE.encode(message)).isEqualTo(bytes);
    assertThat(CompactionCodec.MESSAGE.decode(bytes)).isEqualTo(message);
    assertThat(CompactionCalls.CALL.response().encode(Optional.of(message))).isEqualTo(bytes);
    assertThatThrownBy(() -> CompactionCodec.MESSAGE.decode(Arrays.copyOf(bytes, bytes.length - 1)))
        .isInstanceOf(MalformedBytes.class);
  }

  @Test
  void everyMessageKeepsItsBytes() {
    assertBytes(
        new CompactionMessage.Start(9, List.of(PARTITION)),
        "0101 0000000000000009 0001" + PARTITION_HEX);
    assertBytes(new CompactionMessage.Started(List.of()), "0102 0000");
    assertBytes(new CompactionMessage.Describe(List.of(PARTITION)), "0103 0001" + PARTITION_HEX);
    assertBytes(
        new CompactionMessage.Described(
            List.of(
                new PartitionCompaction(
                    3,
                    new NodeId(2),
                    PartitionCompaction.State.BLOCKED,
                    4,
                    5,
                    6,
                    0.5,
                    new CompactionState.Pass(7, 8, 9, 10),
                    "x",
                    List.of(
                        new PartitionCompaction.Request(
                            11, PartitionCompaction.RequestState.FAILED))))),
        "0104 0001 00000003 00000002 04 0000000000000004 0000000000000005 0000000000000006"
            + " 3fe0000000000000 01 0000000000000007 0000000000000008 0000000000000009"
            + " 000000000000000a 01 0001 78 0001 000000000000000b 02");
    assertBytes(new CompactionMessage.AskSpace(), "0105");
    assertBytes(new CompactionMessage.Space(-1), "0106 ffffffffffffffff");
    assertBytes(
        new CompactionMessage.Copy(new CopyRequest(PARTITION, new SegmentId(4), 5, 6)),
        "0107" + PARTITION_HEX + "0000000000000004 0000000000000005 0000000000000006");
    assertBytes(
        new CompactionMessage.Report(
            new CopyReport(
                new SegmentId(4),
                new ReplicaId(new NodeId(5), new StoreIncarnation(6)),
                CopyReport.Status.HELD,
                7)),
        "0108 0000000000000004 00000005 0000000000000006 01 0000000000000007");
  }

  @Test
  void anotherVersionOrKindIsRefused() {
    assertThatThrownBy(() -> CompactionCodec.MESSAGE.decode(new byte[] {2, 5}))
        .hasMessageContaining("version 2");
    assertThatThrownBy(() -> CompactionCodec.MESSAGE.decode(new byte[] {1, 99}))
        .hasMessageContaining(" 99");
  }

  @Test
  void aProblemIsModifiedUtf8AndMayBeMissing() {
    assertBytes(
        new CompactionMessage.Described(
            List.of(
                new PartitionCompaction(
                    17,
                    new NodeId(18),
                    PartitionCompaction.State.SCANNING,
                    19,
                    20,
                    21,
                    0.25,
                    null,
                    "\0\uD83D\uDE00",
                    List.of()),
                new PartitionCompaction(
                    22,
                    new NodeId(23),
                    PartitionCompaction.State.QUEUED,
                    24,
                    25,
                    26,
                    1,
                    null,
                    null,
                    List.of()))),
        "0104 0002 00000011 00000012 02 0000000000000013 0000000000000014"
            + " 0000000000000015 3fd0000000000000 00 01 0008 c080 eda0bd edb880 0000"
            + " 00000016 00000017 01 0000000000000018 0000000000000019 000000000000001a"
            + " 3ff0000000000000 00 00 0000");
  }
}
