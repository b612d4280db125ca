package io.floe.gateway.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AlterGroupConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.gateway.GatewayFixture;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// DescribeConfigs shows what is in force, and tools can write back what it shows.
final class ConfigRoundTripTest {
  private static final String SESSION = "consumer.session.timeout.ms";
  private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
  private static final String ASSIGNMENT = "consumer.assignment.interval.ms";
  private static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "7");

  private static GatewayFixture fixture;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    fixture = GatewayFixture.start("", "kafka.group." + ASSIGNMENT + " = 250");
    admin = Admin.create(fixture.client());
    create("plain", null, Map.of("retention.ms", "1000"));
    create("short-of-nodes", null, Map.of("min.insync.replicas", "2"));
    create("damaged", null, Map.of());
    fixture.log.sealDamaged("damaged", 0, 9);
  }

  @AfterAll
  static void stop() {
    admin.close();
    fixture.close();
  }

  private static void create(String name, @Nullable Short factor, Map<String, String> configs)
      throws Exception {
    NewTopic topic = new NewTopic(name, Optional.of(1), Optional.ofNullable(factor));
    admin.createTopics(List.of(topic.configs(configs))).all().get();
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private static ConfigResource group(String name) {
    return new ConfigResource(ConfigResource.Type.GROUP, name);
  }

  private static Config describe(ConfigResource resource) throws Exception {
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    return requireNonNull(
        admin.describeConfigs(List.of(resource), options).all().get().get(resource));
  }

  private static Map<String, String> values(ConfigResource resource) throws Exception {
    Map<String, String> values = new TreeMap<>();
    describe(resource).entries().forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  private static void alter(ConfigResource resource, OpType operation, Map<String, String> configs)
      throws Exception {
    Collection<AlterConfigOp> changes =
        configs.entrySet().stream()
            .map(
                each ->
                    new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), operation))
            .toList();
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }

  private static Errors replace(ConfigResource resource, Map<String, String> configs)
      throws Exception {
    var replaced =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name());
    configs.forEach(
        (name, value) ->
            replaced
                .configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value)));
    var request = new AlterConfigsRequestData();
    request.resources().add(replaced);
    try (RawClient client = new RawClient(fixture.port())) {
      AlterConfigsResponseData response = client.call(ApiKeys.ALTER_CONFIGS, 2, request);
      return Errors.forCode(response.responses().getFirst().errorCode());
    }
  }

  static Stream<ConfigResource> resources() {
    return Stream.of(
        topic("plain"),
        topic("short-of-nodes"),
        topic("damaged"),
        group("g"),
        NODE,
        new ConfigResource(ConfigResource.Type.BROKER, ""));
  }

  @ParameterizedTest
  @MethodSource("resources")
  void whatIsDescribedCanBeWrittenBack(ConfigResource resource) throws Exception {
    Map<String, String> described = values(resource);
    assertThat(described).isNotEmpty().doesNotContainValue(null);
    alter(resource, OpType.SET, described);
    assertThat(replace(resource, described)).isEqualTo(Errors.NONE);
    assertThat(values(resource)).isEqualTo(described);
  }

  @ParameterizedTest
  @MethodSource("resources")
  void anyUnsetConfigCanBeDeleted(ConfigResource resource) throws Exception {
    Map<String, String> before = values(resource);
    Map<String, String> unset = new HashMap<>();
    Stream.of("message.format.version", "no.such.config", "floe.verify", "x".repeat(2000))
        .forEach(name -> unset.put(name, ""));
    describe(resource).entries().stream()
        .filter(entry -> entry.isDefault() || entry.isReadOnly())
        .forEach(entry -> unset.put(entry.name(), "7"));
    alter(resource, OpType.DELETE, unset);
    assertThat(values(resource)).isEqualTo(before);
  }

  @Test
  void aTopicCanBeCreatedFromTheDescriptionOfAnother() throws Exception {
    Map<String, String> described = values(topic("plain"));
    create("clone", null, described);
    assertThat(values(topic("clone"))).isEqualTo(described);
    // With the replication factor that Metadata shows.
    create("clone-lowered", (short) 1, described);
    assertThat(values(topic("clone-lowered"))).isEqualTo(described);
    create("two", null, Map.of(AdminConfigs.REPLICAS_WISHED, "2"));
    assertThat(fixture.log.topic("two").replicationFactor()).isEqualTo(2);
  }

  @Test
  void theReplicationFactorHasTwoNamesThatMustAgree() throws Exception {
    String name = "floe.replication.factor";
    String older = "floe.replicas.wished";
    create("named", null, Map.of(name, "2"));
    assertThat(values(topic("named"))).containsEntry(name, "2").containsEntry(older, "2");
    assertThat(describe(topic("named")).get(name).isReadOnly()).isFalse();
    alter(topic("named"), OpType.SET, Map.of(name, "4"));
    assertThat(values(topic("named"))).containsEntry(name, "4").containsEntry(older, "4");

    Map<String, String> contradiction = Map.of(name, "1", older, "2");
    assertThatThrownBy(() -> alter(topic("named"), OpType.SET, contradiction))
        .hasCauseInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining(older + "=2 contradicts " + name + "=1");
    assertThatThrownBy(() -> create("refused", null, contradiction))
        .hasCauseInstanceOf(InvalidConfigurationException.class);
    assertThatThrownBy(() -> create("refused", (short) 2, Map.of(name, "3")))
        .hasCauseInstanceOf(InvalidConfigurationException.class);
    assertThat(fixture.log.topic("named").replicationFactor()).isEqualTo(4);
  }

  @Test
  void aValueThatWouldHaveNoEffectIsRefused() throws Exception {
    Map<String, String> damage = Map.of(AdminConfigs.DAMAGED_SEGMENTS, "partition 0");
    assertThat(replace(topic("plain"), damage)).isEqualTo(Errors.INVALID_CONFIG);
    assertThat(replace(NODE, Map.of("num.partitions", "5"))).isEqualTo(Errors.INVALID_REQUEST);
    for (Map<String, String> configs :
        List.of(
            damage,
            Map.of(AdminConfigs.REPLICAS_WISHED, "3"),
            Map.of(AdminConfigs.REPLICAS_WISHED, "many"))) {
      assertThatThrownBy(() -> create("refused", (short) 2, configs))
          .hasCauseInstanceOf(InvalidConfigurationException.class);
    }
    assertThatThrownBy(() -> create("refused", null, values(topic("short-of-nodes"))))
        .hasCauseInstanceOf(InvalidReplicationFactorException.class);
  }

  @Test
  void alterConfigsResetsTheGroupConfigsThatItDoesNotName() throws Exception {
    alter(group("replaced"), OpType.SET, Map.of(SESSION, "50000"));
    assertThat(replace(group("replaced"), Map.of(HEARTBEAT, "6000"))).isEqualTo(Errors.NONE);
    assertThat(fixture.log.metadata().groupConfigs("replaced")).containsOnlyKeys(HEARTBEAT);
  }

  @Test
  void aGroupInheritsFromTheNodeAndThenFromKafkasDefaults() throws Exception {
    Config inherited = describe(group("inheriting"));
    assertThat(List.of(inherited.get(ASSIGNMENT), inherited.get("streams.assignment.interval.ms")))
        .extracting(ConfigEntry::value, ConfigEntry::source)
        .containsExactly(
            tuple("250", ConfigSource.STATIC_BROKER_CONFIG),
            tuple("1000", ConfigSource.DEFAULT_CONFIG));
    alter(group("inheriting"), OpType.SET, Map.of(ASSIGNMENT, "300"));
    assertThat(describe(group("inheriting")).get(ASSIGNMENT).synonyms())
        .extracting(ConfigSynonym::name, ConfigSynonym::value, ConfigSynonym::source)
        .containsExactly(
            tuple(ASSIGNMENT, "300", ConfigSource.DYNAMIC_GROUP_CONFIG),
            tuple("group." + ASSIGNMENT, "250", ConfigSource.STATIC_BROKER_CONFIG),
            tuple("group." + ASSIGNMENT, "1000", ConfigSource.DEFAULT_CONFIG));
  }

  @Test
  void aGroupValueOutsideTheNodesBoundsIsShownAsTheCoordinatorClampsIt() throws Exception {
    // As if it was set while the node's maximum was higher.
    fixture.log.apply(
        new AlterGroupConfigs("clamped", List.of(new ConfigChange(SESSION, "99000"))));
    assertThat(values(group("clamped"))).containsEntry(SESSION, "60000");
    alter(group("clamped"), OpType.DELETE, Map.of(HEARTBEAT, ""));
  }
}
