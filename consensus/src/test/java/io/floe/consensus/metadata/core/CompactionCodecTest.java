package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static io.floe.model.metadata.CompactionState.NO_TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.AdvanceCleanOffset;
import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The bytes of version 9, written out.
class CompactionCodecTest {
  private static final PartitionId PARTITION = new PartitionId(topicId(1), 2);
  private static final WriterId OWNER = new WriterId(new NodeId(3), new ProcessIncarnation(4));
  private static final List<ReplicaId> TARGETS =
      List.of(new ReplicaId(new NodeId(3), new StoreIncarnation(5)));
  private static final CompactionState.Pass PASS = new CompactionState.Pass(6, 7, 8, 9);

  private static final String PARTITION_HEX = longs(7, 1) + "00000002";
  private static final String OWNER_HEX = "00000003" + longs(4);
  private static final String TARGETS_HEX = "0001" + "00000003" + longs(5);
  private static final String PASS_HEX = "01" + longs(6, 7, 8, 9);

  private static SegmentId id(long value) {
    return new SegmentId(value);
  }

  private static String longs(long... values) {
    StringBuilder hex = new StringBuilder();
    for (long value : values) {
      hex.append(HexFormat.of().toHexDigits(value));
    }
    return hex.toString();
  }

  private static void assertGolden(MetadataCommand command, String hex) {
    assertThat(HexFormat.of().formatHex(CommandCodec.encode(command))).isEqualTo(hex);
    assertThat(CommandCodec.decode(HexFormat.of().parseHex(hex))).isEqualTo(command);
    assertThat(CommandCodec.levelOf(command)).isEqualTo(FeatureLevel.COMPACTION);
  }

  @Test
  void goldenBytesOfCommands() {
    assertGolden(
        new BeginRewrite(PARTITION, 13, 14, id(11), id(12), OWNER, TARGETS, id(10)),
        "091e"
            + PARTITION_HEX
            + longs(13, 14, 11, 12)
            + OWNER_HEX
            + TARGETS_HEX
            + "01"
            + longs(10));
    assertGolden(
        new CommitRewrite(
            PARTITION,
            13,
            id(10),
            14,
            TARGETS,
            new RecordAges(15, 16),
            new CleanStep(17, 18, PASS)),
        "091f"
            + PARTITION_HEX
            + longs(13, 10, 14)
            + TARGETS_HEX
            + longs(15, 16, 17, 18)
            + PASS_HEX);
    assertGolden(new CancelRewrite(PARTITION, id(10)), "0920" + PARTITION_HEX + longs(10));
    assertGolden(
        new AdvanceCleanOffset(PARTITION, 13, 14, 15, new CleanStep(16, NO_TOMBSTONE, null)),
        "0921" + PARTITION_HEX + longs(13, 14, 15, 16, Long.MAX_VALUE) + "00");
  }

  @Test
  void aSnapshotHasVersion9OnlyOnceAPartitionIsCompacted() {
    MetadataFixture cluster = MetadataFixture.ofNodes(1);
    cluster.accept(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.COMPACTION));
    TopicRecord topic =
        cluster.createTopic(1, "t", 3, 1, new TreeMap<>(Map.of("cleanup.policy", "compact")));
    assertThat(snapshot(cluster.state)).startsWith("07");

    cluster.accept(
        new AdvanceCleanOffset(
            PARTITION, topic.version(), 0, 0, new CleanStep(1, NO_TOMBSTONE, PASS)));
    assertThat(snapshot(cluster.state))
        .startsWith("09")
        .containsOnlyOnce(
            "04" + longs(0) + "0f" + longs(1, 0, Long.MAX_VALUE) + "0000" + PASS_HEX + "05");
  }

  private static String snapshot(MetadataState state) {
    StringBuilder hex = new StringBuilder();
    MetadataSnapshot.write(state, chunk -> hex.append(HexFormat.of().formatHex(chunk)));
    return hex.toString();
  }
}
