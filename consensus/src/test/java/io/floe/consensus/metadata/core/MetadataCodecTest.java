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
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/// The bytes of version 1, written out: a change of any of them loses what clusters have stored.
class MetadataCodecTest {
  private static final String TOPIC = "00000000000000070000000000000001";
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(1), new StoreIncarnation(10));
  private static final String REPLICAS = "0001" + "00000001" + "000000000000000a";
  private static final String SEGMENT =
      "0000000000000003" // id
          + "00000004" // epoch
          + "0000000000000005" // base offset
          + "00000001" // writer node
          + "0000000000000002" // writer process
          + REPLICAS
          + "0001"; // ack quorum
  private static final String SEALED =
      "0000000000000009" + "00000000000000ff" + REPLICAS + "01"; // damaged

  private static SegmentRecord segment(SegmentState state) {
    return new SegmentRecord(
        new SegmentId(3),
        4,
        5,
        new WriterId(new NodeId(1), new ProcessIncarnation(2)),
        List.of(REPLICA),
        1,
        state);
  }

  private static void assertGolden(MetadataEvent event, String hex) {
    assertThat(HexFormat.of().formatHex(MetadataCodec.encode(event))).isEqualTo(hex);
    assertThat(MetadataCodec.decode(HexFormat.of().parseHex(hex))).isEqualTo(event);
  }

  @Test
  void goldenBytesOfVersion1() {
    SegmentState.Sealed sealed = new SegmentState.Sealed(9, 255, List.of(REPLICA), true);
    PartitionId partition = new PartitionId(topicId(1), 6);
    assertGolden(new MetadataEvent.ClusterFounded("ab"), "0101" + "0002" + "6162");
    assertGolden(
        new MetadataEvent.NodeRegistered(
            new NodeRecord(
                new NodeId(1),
                new StoreIncarnation(10),
                new ProcessIncarnation(2),
                "h",
                9092,
                "r")),
        "0102"
            + "00000001"
            + "000000000000000a"
            + "0000000000000002"
            + "000168"
            + "2384"
            + "01"
            + "000172");
    assertGolden(
        new MetadataEvent.TopicCreated(
            topicId(1),
            "t",
            3,
            TreePMap.singleton("k", "v"),
            List.of(segment(new SegmentState.Open()))),
        "0103"
            + TOPIC
            + "000174"
            + "0003"
            + "00000001"
            + "00016b"
            + "000176"
            + "00000001"
            + SEGMENT
            + "00");
    assertGolden(new MetadataEvent.TopicDeleted(topicId(1)), "0104" + TOPIC);
    assertGolden(
        new MetadataEvent.PartitionsCreated(
            topicId(1),
            2,
            List.of(segment(new SegmentState.Sealing(7, new NodeId(1))), segment(sealed))),
        "0105"
            + TOPIC
            + "00000002"
            + "00000002"
            + SEGMENT
            + "01"
            + "0000000000000007"
            + "00000001"
            + SEGMENT
            + "02"
            + SEALED);
    assertGolden(
        new MetadataEvent.TopicConfigsAltered(
            topicId(1), List.of(new ConfigChange("a", "b"), new ConfigChange("c", null))),
        "0106" + TOPIC + "00000002" + "000161" + "01" + "000162" + "000163" + "00");
    assertGolden(
        new MetadataEvent.SegmentsSealedAndOpened(
            List.of(
                new MetadataEvent.SealedAndOpened(
                    partition, new SegmentId(2), sealed, segment(new SegmentState.Open()))),
            List.of(
                new MetadataEvent.SealRefused(
                    partition, new SegmentId(8), new Refusal(Refusal.Reason.CONFLICT, "no")))),
        "0107"
            + "00000001"
            + TOPIC
            + "00000006"
            + "0000000000000002"
            + SEALED
            + SEGMENT
            + "00"
            + "00000001"
            + TOPIC
            + "00000006"
            + "0000000000000008"
            + "09"
            + "0002"
            + "6e6f");
    assertGolden(
        new MetadataEvent.SegmentSealingBegun(partition, new SegmentId(2), 5, new NodeId(1)),
        "0108" + TOPIC + "00000006" + "0000000000000002" + "0000000000000005" + "00000001");
    assertGolden(
        new MetadataEvent.ProducerIdsAllocated(new NodeId(1), 1_000, 16),
        "0109" + "00000001" + "00000000000003e8" + "00000010");
  }

  @Test
  void goldenBytesOfVersion2() {
    PartitionId partition = new PartitionId(topicId(1), 6);
    String partitionHex = TOPIC + "00000006";
    String nodeHex =
        "00000001"
            + "000000000000000a"
            + "0000000000000002"
            + "000168"
            + "2384"
            + "00"
            + "000164" // data host
            + "2710" // data port
            + "01"; // drains
    NodeRecord node =
        new NodeRecord(
            new NodeId(1),
            new StoreIncarnation(10),
            new ProcessIncarnation(2),
            "h",
            9092,
            null,
            "d",
            10_000,
            true);
    assertGolden(new MetadataEvent.NodeRegistered(node), "0202" + nodeHex);
    assertGolden(
        new MetadataEvent.SegmentSealsBegun(
            new NodeId(1),
            List.of(new MetadataEvent.SealBegun(partition, new SegmentId(2), 5)),
            List.of(
                new MetadataEvent.SealRefused(
                    partition, new SegmentId(8), new Refusal(Refusal.Reason.CONFLICT, "no")))),
        "020b"
            + "00000001"
            + "00000001"
            + partitionHex
            + "0000000000000002"
            + "0000000000000005"
            + "00000001"
            + partitionHex
            + "0000000000000008"
            + "09"
            + "0002"
            + "6e6f");
    assertGolden(
        new MetadataEvent.ReplicaReplaced(partition, new SegmentId(2), REPLICA, null),
        "020c" + partitionHex + "0000000000000002" + "01" + "00000001000000000000000a" + "00");
    assertGolden(
        new MetadataEvent.ReplicaReplaced(partition, new SegmentId(2), null, REPLICA),
        "020c" + partitionHex + "0000000000000002" + "00" + "01" + "00000001000000000000000a");
    assertGolden(
        new MetadataEvent.SegmentsGivenUp(
            partition, new SegmentId(2), new ForcedGap(new SegmentId(3), 9, 16, "r")),
        "0511"
            + partitionHex
            + "0000000000000002"
            + "0000000000000003"
            + "0000000000000009"
            + "0000000000000010"
            + "000172");
    assertGolden(
        new MetadataEvent.SegmentForceSealed(
            new MetadataEvent.SealedAndOpened(
                partition,
                new SegmentId(2),
                new SegmentState.Sealed(9, 255, List.of(REPLICA), true),
                segment(new SegmentState.Open())),
            new ForcedGap(new SegmentId(2), 9, 16, "r")),
        "020d"
            + partitionHex
            + "0000000000000002"
            + SEALED
            + SEGMENT
            + "00"
            + "0000000000000002"
            + "0000000000000009"
            + "0000000000000010"
            + "000172");
    assertGolden(
        new MetadataEvent.NodeDrainingSet(new NodeId(1), true), "020e" + "00000001" + "01");
  }

  @Test
  void goldenBytesOfVersion3() {
    PartitionId partition = new PartitionId(topicId(1), 6);
    String partitionHex = TOPIC + "00000006";
    StoredProducers producers = StoredProducers.of(new byte[] {1, 2, 3});
    assertGolden(
        new MetadataEvent.PartitionsTrimmed(
            List.of(
                new MetadataEvent.Trimmed(partition, 9, new SegmentId(2), producers),
                new MetadataEvent.Trimmed(partition, 10, new SegmentId(3), null)),
            List.of(
                new MetadataEvent.TrimRefused(
                    partition, new Refusal(Refusal.Reason.CONFLICT, "no")))),
        "030f"
            + "00000002"
            + partitionHex
            + "0000000000000009"
            + "0000000000000002"
            + "01"
            + "00000003"
            + "010203"
            + partitionHex
            + "000000000000000a"
            + "0000000000000003"
            + "00"
            + "00000001"
            + partitionHex
            + "09"
            + "0002"
            + "6e6f");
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
        new MetadataEvent.TopicConfigsAltered(
            topicId(1), List.of(new ConfigChange("a", "b"), new ConfigChange("c", null)), 3),
        "0612" + TOPIC + "00000002" + "000161" + "01" + "000162" + "000163" + "00" + "0003");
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
    assertGolden(new MetadataEvent.FeatureLevelRaised(level), "0714" + "0002");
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
    assertThatThrownBy(() -> MetadataCodec.decode(new byte[] {15, 1, 0, 0}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessage("metadata of format version 15; this program reads versions 1 to 14");
    assertThatThrownBy(() -> CommandCodec.decode(new byte[] {0, 1, 0, 0}))
        .isInstanceOf(MalformedBytes.class);
    assertThatThrownBy(() -> new MetadataSnapshot.Assembler().add(new byte[] {15, 1}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("version 15");
    assertThatThrownBy(() -> MetadataCodec.decode(new byte[] {1, 77}))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("unknown type 77");
  }

  @Test
  void refusesHostileLengths() {
    byte[] hugeCount = HexFormat.of().parseHex("0105" + TOPIC + "00000002" + "7fffffff" + "00");
    assertThatThrownBy(() -> MetadataCodec.decode(hugeCount))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("2147483647 elements");
    byte[] negative = HexFormat.of().parseHex("0105" + TOPIC + "00000002" + "ffffffff" + "00");
    assertThatThrownBy(() -> MetadataCodec.decode(negative)).isInstanceOf(MalformedBytes.class);
    byte[] longText = HexFormat.of().parseHex("0101" + "ffff" + "61");
    assertThatThrownBy(() -> MetadataCodec.decode(longText)).isInstanceOf(MalformedBytes.class);
    byte[] notUtf8 = HexFormat.of().parseHex("0101" + "0001" + "ff");
    assertThatThrownBy(() -> MetadataCodec.decode(notUtf8)).isInstanceOf(MalformedBytes.class);
    byte[] tooMuch = HexFormat.of().parseHex("0101" + "0001" + "61" + "00");
    assertThatThrownBy(() -> MetadataCodec.decode(tooMuch)).isInstanceOf(MalformedBytes.class);
  }
}
