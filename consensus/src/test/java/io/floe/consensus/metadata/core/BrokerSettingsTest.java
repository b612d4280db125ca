package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.retention.RetentionPolicy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

class BrokerSettingsTest {
  private static final long HOUR = 3_600_000;
  private static final long WEEK = 168 * HOUR;

  private final MetadataFixture cluster = MetadataFixture.ofNodes(3);

  @BeforeEach
  void createTopic() {
    cluster.accept(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.CLUSTER_SETTINGS));
    cluster.createTopic(1, "plain", 1, 1);
  }

  private static AlterBrokerSettings set(String name, @Nullable String value) {
    return new AlterBrokerSettings(null, List.of(new ConfigChange(name, value)));
  }

  private DeclareTopicDefaults file(int node, Map<String, String> values) {
    return new DeclareTopicDefaults(
        requireNonNull(cluster.state.node(new NodeId(node))).writer(), new TreeMap<>(values));
  }

  private long retention() {
    return RetentionPolicy.of(cluster.topic("plain")).keptMillis();
  }

  @Test
  void isRefusedBelowItsLevel() {
    MetadataFixture older = MetadataFixture.ofNodes(1);
    older.accept(RaiseFeatureLevel.supportedByAll(older.state, FeatureLevel.COMPACTION));
    assertThat(older.refuse(set("log.roll.ms", "1")).message()).contains("feature level 6");
    assertThat(older.refuse(file(0, Map.of())).message()).contains("feature level 6");
  }

  @Test
  void everyTopicSettingHasADefault() {
    cluster.accept(RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.HIGHEST));
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      cluster.accept(set(TopicDefaultNames.brokerName(config), config.defaultValue()));
      assertThat(cluster.topic("plain").configured(config)).isEqualTo(config.defaultValue());
    }
  }

  @Test
  void aDefaultAppliesToOldAndNewTopicsButNotToOverridesOrInternalTopics() {
    cluster.createTopic(2, "own", 1, 1, new TreeMap<>(Map.of("retention.ms", "5")));
    TopicRecord offsets = cluster.createTopic(3, "__consumer_offsets", 1, 1);
    long ownVersion = cluster.topic("own").version();
    cluster.accept(set("log.retention.ms", " 1000"));

    assertThat(retention()).isEqualTo(1000);
    assertThat(cluster.createTopic(4, "new", 1, 1).config(TopicConfigs.RETENTION_MS))
        .isEqualTo("1000");
    assertThat(cluster.topic("own").config(TopicConfigs.RETENTION_MS)).isEqualTo("5");
    assertThat(cluster.topic("own").version()).isEqualTo(ownVersion);
    assertThat(cluster.topic("__consumer_offsets")).isEqualTo(offsets);
  }

  @Test
  void theFirstSegmentHasTheAckQuorumOfTheDefault() {
    cluster.accept(set("min.insync.replicas", "3"));
    assertThat(cluster.createTopic(2, "new", 1, 3).partitions().getFirst().last().ackQuorum())
        .isEqualTo(3);
  }

  @Test
  void aTrimThatWasPlannedByTheOldDefaultIsRefused() {
    PartitionId id = new PartitionId(cluster.topic("plain").id(), 0);
    cluster.accept(cluster.seal(cluster.roll(id, 10)));
    TrimItem trim = new TrimItem(id, cluster.topic("plain").version(), 10, null);
    cluster.accept(set("log.retention.ms", "-1"));
    assertThat(cluster.refuse(new MetadataCommand.TrimPartitions(List.of(trim))).reason())
        .isEqualTo(Refusal.Reason.CONFLICT);
  }

  @Test
  void aChangedDefaultCancelsAPendingRewrite() {
    cluster.accept(set("log.cleanup.policy", "compact"));
    PartitionId id = new PartitionId(cluster.topic("plain").id(), 0);
    var first = cluster.partition(id).last();
    cluster.accept(cluster.seal(cluster.roll(id, 10)));
    cluster.accept(
        new MetadataCommand.BeginRewrite(
            id,
            cluster.topic("plain").version(),
            0,
            first.id(),
            first.id(),
            first.writer(),
            first.replicas(),
            null));
    cluster.accept(set("log.cleanup.policy", null));
    assertThat(cluster.partition(id).compaction().pending()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "log.retention.ms, 0, use -1 for no limit",
    "log.retention.ms, -2, log.retention.ms=-2 is not between",
    "message.max.bytes, big, message.max.bytes=big is not a whole number",
    "unclean.leader.election.enable, true, is not supported",
    "log.retention.hours, 1, only in the configuration file",
    "num.io.threads, 1, not a setting"
  })
  void refusesAnInvalidSetting(String name, String value, String message) {
    assertThat(cluster.refuse(set(name, value)).message()).contains(message);
  }

  @Test
  void refusesCompactionLagsThatContradictEachOther() {
    cluster.createTopic(2, "own", 1, 1, new TreeMap<>(Map.of("min.compaction.lag.ms", "100")));
    assertThat(cluster.refuse(set("log.cleaner.max.compaction.lag.ms", "99")).message())
        .contains("topic own");
    cluster.accept(set("log.cleaner.max.compaction.lag.ms", "100"));
    assertThat(cluster.refuse(set("log.cleaner.min.compaction.lag.ms", "101")).message())
        .contains("among the defaults");
    var longer = List.of(new ConfigChange("min.compaction.lag.ms", "101"));
    cluster.refuse(new MetadataCommand.AlterTopicConfigs(cluster.topic("own").id(), -1, longer));
  }

  @Test
  void aShorterRetentionFromFilesWaitsForEveryNode() {
    cluster.accept(file(0, Map.of("log.retention.hours", "1")));
    cluster.accept(file(1, Map.of("log.retention.minutes", "60", "log.retention.hours", "9")));
    assertThat(retention()).isEqualTo(WEEK);
    cluster.accept(file(2, Map.of("log.retention.ms", Long.toString(HOUR))));
    assertThat(retention()).isEqualTo(HOUR);

    assertThat(cluster.accept(file(2, Map.of()))).hasSize(1);
    assertThat(retention()).as("after a start without the file").isEqualTo(HOUR);
  }

  @Test
  void aLongerRetentionFromOneFileAppliesAtOnceAndOutlivesItsNode() {
    cluster.accept(new MetadataCommand.RegisterNode(node(3, 103, 1)));
    cluster.accept(file(3, Map.of("log.retention.hours", "-5", "compression.type", "lz4")));
    assertThat(cluster.state.topicDefaults()).isEqualTo(Map.of("retention.ms", "-1"));

    cluster.accept(file(0, Map.of("log.retention.hours", "720")));
    cluster.accept(new MetadataCommand.UnregisterNode(new NodeId(3)));
    assertThat(retention()).isEqualTo(-1);
    assertThat(cluster.state.brokerSettings().files()).containsOnlyKeys(new NodeId(0));
  }

  @ParameterizedTest
  @CsvSource({
    "log.retention.hours, 720, true",
    "log.retention.ms, -1, true",
    "log.cleanup.policy, compact, true",
    "log.cleaner.delete.retention.ms, 86400001, true",
    "log.cleaner.min.compaction.lag.ms, 1, true",
    "log.retention.hours, 1, false",
    "log.cleanup.policy, 'compact,delete', false",
    "message.max.bytes, 2000000, false"
  })
  void onlyAnExplicitValueReplacesADefaultThatKeepsRecords(
      String name, String value, boolean keepsRecords) {
    List<Integer> nodes = List.of(0, 1, 2);
    nodes.forEach(node -> cluster.accept(file(node, Map.of(name, value))));
    Map<String, String> set = cluster.state.topicDefaults();
    assertThat(set).hasSize(1);

    nodes.forEach(node -> cluster.accept(file(node, Map.of())));
    assertThat(cluster.state.topicDefaults()).isEqualTo(keepsRecords ? set : Map.of());

    TopicConfig config = requireNonNull(TopicDefaultNames.named(name)).config();
    cluster.accept(file(0, Map.of(TopicDefaultNames.brokerName(config), config.defaultValue())));
    assertThat(cluster.topic("plain").config(config)).isEqualTo(config.defaultValue());
  }

  @Test
  void refusesTheFileOfAnEarlierProcessAndAnInvalidOne() {
    DeclareTopicDefaults late = file(0, Map.of("log.retention.hours", "-1"));
    cluster.accept(new MetadataCommand.RegisterNode(node(0, 100, 2)));
    assertThat(cluster.refuse(late).reason()).isEqualTo(Refusal.Reason.CONFLICT);
    cluster.refuse(file(0, Map.of("log.retention.hours", "9999999999")));
    cluster.refuse(file(0, Map.of("retention.ms", "1")));
  }

  @Test
  void keepsItsStoredForms() {
    HexFormat hex = HexFormat.of();
    String ab = "00000001" + "000161" + "000162";
    var alter = new AlterBrokerSettings(new NodeId(2), List.of(new ConfigChange("a", "b")));
    assertThat(hex.formatHex(CommandCodec.encode(alter)))
        .isEqualTo("0a22" + "0100000002" + "00000001" + "000161" + "01" + "000162");
    assertThat(CommandCodec.decode(CommandCodec.encode(alter))).isEqualTo(alter);
    assertThat(hex.formatHex(CommandCodec.encode(file(2, Map.of("a", "b")))))
        .isEqualTo("0a23" + "00000002" + "0000000000000001" + ab);

    var values = TreePMap.singleton("a", "b");
    BrokerSettings settings =
        BrokerSettings.EMPTY
            .with(null, values)
            .with(new NodeId(1), values)
            .withFile(new NodeId(2), values);
    var event = new MetadataEvent.BrokerSettingsChanged(settings);
    String stored = ab + "0000000100000001" + ab + "00000000" + "0000000100000002" + ab;

    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(MetadataMachine.apply(cluster.state, event), chunks::add);
    assertThat(hex.formatHex(chunks.getFirst()))
        .startsWith("0a")
        .contains("0a0006" + "10" + stored);
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    chunks.forEach(assembler::add);
    assertThat(assembler.done().brokerSettings()).isEqualTo(settings);
  }
}
