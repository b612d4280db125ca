package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/// The bytes of commands and of a snapshot, written out. Clusters have stored them, so they must
/// not change.
class CommandCodecTest {
  private static final String TOPIC = "00000000000000070000000000000001";
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(1), new StoreIncarnation(10));
  private static final String REPLICAS = "0001" + "00000001" + "000000000000000a";

  @Test
  void goldenBytesOfVersion3() {
    PartitionId partition = new PartitionId(topicId(1), 6);
    String partitionHex = TOPIC + "00000006";
    StoredProducers producers = StoredProducers.of(new byte[] {1, 2, 3});
    assertGolden(
        new MetadataCommand.TrimPartitions(
            List.of(
                new MetadataCommand.TrimItem(
                    partition,
                    -1,
                    9,
                    new MetadataCommand.OpenFact(new SegmentId(2), false, producers)),
                new MetadataCommand.TrimItem(partition, 7, 9, null))),
        "0311"
            + "00000002"
            + partitionHex
            + "ffffffffffffffff"
            + "0000000000000009"
            + "01"
            + "0000000000000002"
            + "00"
            + "01"
            + "00000003"
            + "010203"
            + partitionHex
            + "0000000000000007"
            + "0000000000000009"
            + "00");
  }

  @Test
  void goldenBytesOfVersion6() {
    assertGolden(
        new MetadataCommand.AlterTopicConfigs(topicId(1), -1, List.of(), 3),
        "0615" + TOPIC + "ffffffffffffffff" + "00000000" + "00000003");
    assertGolden(
        new MetadataCommand.AlterTopicConfigs(topicId(1), 7, List.of(new ConfigChange("c", null))),
        "0106" + TOPIC + "0000000000000007" + "00000001" + "000163" + "00");
  }

  /// The older form is the one that replaces any store: entries are judged as they were.
  @Test
  void goldenBytesOfRegistrations() {
    NodeRecord node =
        new NodeRecord(
            new NodeId(1), new StoreIncarnation(10), new ProcessIncarnation(2), "h", 9092, null);
    String nodeHex =
        "00000001" + "000000000000000a" + "0000000000000002" + "000168" + "2384" + "00";
    assertGolden(new MetadataCommand.RegisterNode(node, null), "0102" + nodeHex);
    assertGolden(
        new MetadataCommand.RegisterNode(node, new StoreIncarnation(9)),
        "0412"
            + nodeHex
            + "0000" // data host
            + "0000" // data port
            + "00" // does not drain
            + "0000000000000009");
  }

  private static void assertGolden(MetadataCommand command, String hex) {
    assertThat(HexFormat.of().formatHex(CommandCodec.encode(command))).isEqualTo(hex);
    assertThat(CommandCodec.decode(HexFormat.of().parseHex(hex))).isEqualTo(command);
  }

  @Test
  void goldenBytesOfCommands() {
    PartitionId partition = new PartitionId(topicId(1), 6);
    String partitionHex = TOPIC + "00000006";
    String create = TOPIC + "000174" + "00000004" + "00000003" + "00000000";
    assertGolden(
        new MetadataCommand.CreateTopic(
            topicId(1), "t", 4, 3, TreePMap.empty(), MetadataCommand.Placing.IN_TURN),
        "0103" + create);
    assertGolden(
        new MetadataCommand.CreateTopic(
            topicId(1),
            "t",
            4,
            3,
            TreePMap.empty(),
            MetadataCommand.Placing.avoiding(List.of(new NodeId(7)))),
        "020b" + create + "02" + "0001" + "00000007");
    assertGolden(
        new MetadataCommand.CreatePartitions(topicId(1), 2, 4, MetadataCommand.Placing.IN_TURN),
        "0105" + TOPIC + "00000002" + "00000004");
    assertGolden(
        new MetadataCommand.CreatePartitions(topicId(1), 2, 4),
        "020c" + TOPIC + "00000002" + "00000004" + "02" + "0000");
    assertGolden(
        new MetadataCommand.BeginSeal(partition, new SegmentId(2), new NodeId(1)),
        "0108" + partitionHex + "0000000000000002" + "00000001");
    assertGolden(
        new MetadataCommand.BeginSeals(
            new NodeId(1),
            List.of(new MetadataCommand.BeginSealItem(partition, new SegmentId(2), 3))),
        "020d" + "00000001" + "00000001" + partitionHex + "0000000000000002" + "0000000000000003");
    assertGolden(
        new MetadataCommand.ReplaceReplica(
            partition, new SegmentId(2), 9, 255, List.of(REPLICA), REPLICA, null),
        "020e"
            + partitionHex
            + "0000000000000002"
            + "0000000000000009"
            + "00000000000000ff"
            + REPLICAS
            + "01"
            + "00000001000000000000000a"
            + "00");
    assertGolden(new MetadataCommand.SetDraining(new NodeId(1), true), "0210" + "00000001" + "01");
    assertGolden(
        new MetadataCommand.AlterGroupConfigs(
            "g",
            List.of(
                new MetadataCommand.ConfigChange("a", "b"),
                new MetadataCommand.ConfigChange("c", null))),
        "0413" + "000167" + "00000002" + "000161" + "01" + "000162" + "000163" + "00");
    String item =
        partitionHex
            + "0000000000000002" // segment
            + "0000000000000003" // attempt
            + "0000000000000009" // end
            + "00000000000000ff" // digest
            + "00"
            + REPLICAS
            + "00" // keeps the epoch
            + "00000001"
            + "0000000000000002"
            + REPLICAS
            + "0001";
    MetadataCommand.SealAndOpenItem seal =
        new MetadataCommand.SealAndOpenItem(
            partition,
            new SegmentId(2),
            3,
            9,
            255,
            false,
            List.of(REPLICA),
            false,
            new WriterId(new NodeId(1), new ProcessIncarnation(2)),
            List.of(REPLICA),
            1);
    assertGolden(new MetadataCommand.SealAndOpen(List.of(seal)), "0107" + "00000001" + item);
    assertGolden(
        new MetadataCommand.ForceSeal(seal, 16, "r"),
        "020f" + item + "0000000000000010" + "000172");
    assertGolden(
        new MetadataCommand.GiveUpSegments(
            partition, new SegmentId(2), new SegmentId(3), List.of(REPLICA), "r"),
        "0514" + partitionHex + "0000000000000002" + "0000000000000003" + REPLICAS + "000172");
  }

  @Test
  void snapshotIsOfVersion2OnlyWhenItSaysWhatVersion1CannotSay() {
    MetadataFixture cluster = MetadataFixture.ofNodes(2);
    assertThat(firstByteOfSnapshot(cluster.state)).isEqualTo(1);
    cluster.accept(new MetadataCommand.SetDraining(new NodeId(1), true));
    assertThat(firstByteOfSnapshot(cluster.state)).isEqualTo(2);
    cluster.accept(new MetadataCommand.SetDraining(new NodeId(1), false));
    assertThat(firstByteOfSnapshot(cluster.state)).isEqualTo(1);
  }

  private static int firstByteOfSnapshot(MetadataState state) {
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(state, chunks::add);
    return chunks.getFirst()[0];
  }

  @Test
  void goldenBytesOfASnapshotOfVersion1() {
    MetadataFixture single = MetadataFixture.ofNodes(1);
    single.createTopic(1, "t", 1, 1);
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(single.state, chunks::add);
    assertThat(chunks).hasSize(1);
    assertThat(HexFormat.of().formatHex(chunks.getFirst()))
        .isEqualTo(
            "01"
                + "01"
                + "01"
                + "000c"
                + "746573742d636c7573746572"
                + "0000000000000003"
                + "0000000000000002"
                + "00000002"
                + "0000000000000000"
                + "02"
                + "00000000"
                + "0000000000000064"
                + "0000000000000001"
                + "0006"
                + "686f73742d30"
                + "2384"
                + "00"
                + "03"
                + TOPIC
                + "000174"
                + "0001"
                + "00000000"
                + "0000000000000003"
                + "04"
                + "0000000000000000"
                + "05"
                + "0000000000000001"
                + "00000001"
                + "0000000000000000"
                + "00000000"
                + "0000000000000001"
                + "0001"
                + "00000000"
                + "0000000000000064"
                + "0001"
                + "00"
                + "06"
                + "00000001"
                + "00000001"
                + "00000001");
  }

  @Test
  void keepsTheBytesOfFeatureLevels() {
    FeatureLevel level = FeatureLevel.TOPIC_SETTINGS;
    assertGolden(new MetadataCommand.FoundCluster("ab", level), "0701" + "00026162" + "0002");
    var supporter =
        new MetadataCommand.RaiseFeatureLevel.Supporter(
            new ReplicaId(new NodeId(1), new StoreIncarnation(2)), new ProcessIncarnation(3));
    assertGolden(
        new MetadataCommand.RaiseFeatureLevel(level, List.of(supporter)),
        "0716" + "0002" + "00000001" + "00000001" + "0000000000000002" + "0000000000000003");
  }

  @Test
  void refusesWhatANewerProgramWrote() {
    assertThatThrownBy(() -> CommandCodec.decode(new byte[] {15, 1, 0, 0}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessage("metadata of format version 15; this program reads versions 1 to 14");
    assertThatThrownBy(() -> CommandCodec.decode(new byte[] {0, 1, 0, 0}))
        .isInstanceOf(MalformedBytes.class);
    assertThatThrownBy(() -> new MetadataSnapshot.Assembler().add(new byte[] {15, 1}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("version 15");
    assertThatThrownBy(() -> CommandCodec.decode(new byte[] {1, 77}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("unknown type 77");
  }

  @Test
  void refusesHostileLengths() {
    byte[] hugeCount =
        HexFormat.of().parseHex("0106" + TOPIC + "0000000000000007" + "7fffffff" + "00");
    assertThatThrownBy(() -> CommandCodec.decode(hugeCount))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("2147483647 elements");
    byte[] negative =
        HexFormat.of().parseHex("0106" + TOPIC + "0000000000000007" + "ffffffff" + "00");
    assertThatThrownBy(() -> CommandCodec.decode(negative)).isInstanceOf(MalformedBytes.class);
    byte[] longText = HexFormat.of().parseHex("0101" + "ffff" + "61");
    assertThatThrownBy(() -> CommandCodec.decode(longText)).isInstanceOf(MalformedBytes.class);
    byte[] notUtf8 = HexFormat.of().parseHex("0101" + "0001" + "ff");
    assertThatThrownBy(() -> CommandCodec.decode(notUtf8)).isInstanceOf(MalformedBytes.class);
    byte[] tooMuch = HexFormat.of().parseHex("0101" + "0001" + "61" + "00");
    assertThatThrownBy(() -> CommandCodec.decode(tooMuch)).isInstanceOf(MalformedBytes.class);
  }
}
