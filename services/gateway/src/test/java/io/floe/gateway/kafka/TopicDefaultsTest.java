package io.floe.gateway.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.gateway.GatewayFixture;
import io.floe.model.metadata.FeatureLevel;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cluster's topic defaults, as Kafka's admin client sees and changes them.
final class TopicDefaultsTest {
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "7");
  private static final ConfigResource PLAIN =
      new ConfigResource(ConfigResource.Type.TOPIC, "plain");

  private static GatewayFixture fixture;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    fixture = GatewayFixture.start("batch-bytes-max = 2MiB");
    admin = Admin.create(fixture.client());
    fixture.log.create("plain", 1, Map.of());
    fixture.log.create("own", 1, Map.of("retention.ms", "1000"));
  }

  @AfterEach
  void reset() throws Exception {
    replace(Map.of());
    declare(Map.of("log.retention.hours", "168"));
    declare(Map.of());
  }

  @AfterAll
  static void stop() {
    admin.close();
    fixture.close();
  }

  private static void declare(Map<String, String> file) {
    fixture.log.apply(
        new DeclareTopicDefaults(
            fixture.log.metadata().nodes().iterator().next().writer(), new TreeMap<>(file)));
  }

  private static Config describe(ConfigResource resource) throws Exception {
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    return requireNonNull(
        admin.describeConfigs(List.of(resource), options).all().get().get(resource));
  }

  private static void alter(ConfigResource resource, OpType operation, Map<String, String> configs)
      throws Exception {
    Collection<AlterConfigOp> changes =
        configs.keySet().stream()
            .map(name -> new AlterConfigOp(new ConfigEntry(name, configs.get(name)), operation))
            .toList();
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }

  private static void set(String name, String value) throws Exception {
    alter(CLUSTER, OpType.SET, Map.of(name, value));
  }

  private static void replace(Map<String, String> configs) throws Exception {
    var cluster =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName("");
    configs.forEach(
        (name, value) ->
            cluster
                .configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value)));
    var request = new AlterConfigsRequestData();
    request.resources().add(cluster);
    try (RawClient client = new RawClient(fixture.port())) {
      AlterConfigsResponseData response = client.call(ApiKeys.ALTER_CONFIGS, 2, request);
      assertThat(response.responses().getFirst().errorCode()).isZero();
    }
  }

  private static void assertEntry(ConfigEntry entry, String value, ConfigSource source) {
    assertThat(tuple(entry.value(), entry.source())).isEqualTo(tuple(value, source));
  }

  @Test
  void followsKafkasPrecedenceAndNamesEverySource() throws Exception {
    assertEntry(describe(NODE).get("log.retention.ms"), "604800000", ConfigSource.DEFAULT_CONFIG);
    declare(Map.of("log.retention.hours", "720"));
    assertEntry(
        describe(PLAIN).get("retention.ms"), "2592000000", ConfigSource.STATIC_BROKER_CONFIG);
    assertEntry(
        describe(NODE).get("log.retention.hours"), "720", ConfigSource.STATIC_BROKER_CONFIG);

    set("log.retention.ms", "5000");
    ConfigSource cluster = ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
    assertEntry(describe(PLAIN).get("retention.ms"), "5000", cluster);
    assertEntry(describe(NODE).get("log.retention.ms"), "5000", cluster);
    assertEntry(describe(CLUSTER).get("log.retention.ms"), "5000", cluster);
    assertThat(
            describe(new ConfigResource(ConfigResource.Type.TOPIC, "own"))
                .get("retention.ms")
                .synonyms())
        .extracting(ConfigSynonym::name, ConfigSynonym::value, ConfigSynonym::source)
        .containsExactly(
            tuple("retention.ms", "1000", ConfigSource.DYNAMIC_TOPIC_CONFIG),
            tuple("log.retention.ms", "5000", cluster),
            tuple("log.retention.hours", "720", ConfigSource.STATIC_BROKER_CONFIG),
            tuple("log.retention.ms", "604800000", ConfigSource.DEFAULT_CONFIG));

    alter(CLUSTER, OpType.DELETE, Map.of("log.retention.ms", ""));
    assertThat(describe(PLAIN).get("retention.ms").value()).isEqualTo("2592000000");
  }

  @Test
  void createTopicsReportsTheDefaultsAndJudgesByThem() throws Exception {
    set("floe.durability", "written");
    for (boolean validateOnly : List.of(true, false)) {
      var options = new CreateTopicsOptions().validateOnly(validateOnly);
      NewTopic topic = new NewTopic("new", 1, (short) 1);
      assertEntry(
          admin.createTopics(List.of(topic), options).config("new").get().get("floe.durability"),
          "written",
          ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
    }
    set("min.insync.replicas", "2");
    assertThatThrownBy(
            () -> admin.createTopics(List.of(new NewTopic("three", 1, (short) 3))).all().get())
        .hasCauseInstanceOf(InvalidReplicationFactorException.class);
  }

  private static void produce(long timestamp, int sizeBytes) throws Exception {
    var settings = fixture.client();
    settings.put("max.request.size", "4000000");
    settings.put("enable.idempotence", "false");
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>("plain", 0, timestamp, null, new byte[sizeBytes])).get();
    }
  }

  @ParameterizedTest
  @CsvSource({", 1048588", "5000, 5000", "100000000, 2097152"})
  void messageMaxBytesIsWhatADefaultTopicAccepts(String set, int limit) throws Exception {
    if (set != null) {
      set("message.max.bytes", set);
    }
    assertThat(describe(NODE).get("message.max.bytes").value()).isEqualTo(Integer.toString(limit));
    produce(1, limit - 100);
    assertThatThrownBy(() -> produce(1, limit)).hasCauseInstanceOf(RecordTooLargeException.class);
  }

  @Test
  void reportsOtherDefaultsWithinTheNodesLimits() throws Exception {
    set("log.roll.ms", "5");
    Config node = describe(NODE);
    assertThat(node.get("log.roll.ms").value()).isEqualTo("1000");
    assertThat(node.get("max.decompressed.message.bytes").value()).isEqualTo("67108864");
  }

  @Test
  void aDefaultTimestampLimitRefusesRecords() throws Exception {
    set("log.message.timestamp.before.max.ms", "3600000");
    assertThatThrownBy(() -> produce(1, 1)).hasCauseInstanceOf(InvalidTimestampException.class);
  }

  @Test
  void appendsToTheListInForce() throws Exception {
    alter(CLUSTER, OpType.APPEND, Map.of("log.cleanup.policy", "compact"));
    assertThat(describe(PLAIN).get("cleanup.policy").value()).isEqualTo("delete,compact");
  }

  @Test
  void alterConfigsReplacesAllDefaultsUnlessItOnlyDrains() throws Exception {
    set("log.retention.ms", "-1");
    replace(Map.of(AdminConfigs.DRAINING_NODES, ""));
    assertThat(fixture.log.metadata().topicDefaults()).containsOnlyKeys("retention.ms");
    replace(Map.of("compression.type", "lz4"));
    assertThat(fixture.log.metadata().topicDefaults()).containsOnlyKeys("compression.type");
  }

  @ParameterizedTest
  @CsvSource({
    "log.retention.hours, only in the configuration file: set log.retention.ms",
    "retention.ms, did you mean log.retention.ms?",
    "log.retension.ms, did you mean log.retention.ms?",
    "num.io.threads, not a setting that can be changed at run time"
  })
  void refusesANameThatWouldHaveNoEffect(String name, String message) {
    assertThatThrownBy(() -> set(name, "1"))
        .hasCauseInstanceOf(InvalidRequestException.class)
        .hasMessageContaining(message);
  }

  @Test
  void belowItsFeatureLevelADefaultIsRefusedAndDeletingOneSucceeds() throws Exception {
    try (GatewayFixture older = GatewayFixture.startAt(FeatureLevel.COMPACTION);
        Admin client = Admin.create(older.client())) {
      var entry = new ConfigEntry("log.retention.ms", "-1");
      var delete = List.of(new AlterConfigOp(entry, OpType.DELETE));
      client.incrementalAlterConfigs(Map.of(CLUSTER, delete)).all().get();
      var set = List.of(new AlterConfigOp(entry, OpType.SET));
      assertThatThrownBy(() -> client.incrementalAlterConfigs(Map.of(CLUSTER, set)).all().get())
          .hasMessageContaining("changing log.retention.ms needs feature level 6");
    }
  }

  @Test
  void aRefusedRequestChangesNothing() {
    for (Map<String, String> configs :
        List.of(
            Map.of("log.roll.ms", "9000", "log.retention.ms", "soon"),
            Map.of("log.roll.ms", "9000", AdminConfigs.DRAINING_NODES, "99"))) {
      assertThatThrownBy(() -> alter(CLUSTER, OpType.SET, configs))
          .hasCauseInstanceOf(InvalidConfigurationException.class);
    }
    assertThatThrownBy(() -> alter(NODE, OpType.SET, Map.of("log.roll.ms", "9000")))
        .hasCauseInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("--entity-default");
    assertThat(fixture.log.metadata().topicDefaults()).isEmpty();
  }
}
