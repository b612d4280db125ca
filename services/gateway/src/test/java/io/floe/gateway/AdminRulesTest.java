package io.floe.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.AdminResult.Reason;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.admin.TrimResult;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules that [Admin] applies for every front end.
final class AdminRulesTest {
  private static final Caller CLIENT = Caller.ANONYMOUS;

  private final GatewayLog log = new GatewayLog();
  private final Admin admin = log.admin();

  @BeforeEach
  void start() {
    log.register(GatewayLog.NODE, "127.0.0.1", 9092);
  }

  @AfterEach
  void stop() {
    log.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static void assertRefused(Reason reason, CompletionStage<AdminResult> stage) {
    assertThat(get(stage))
        .isInstanceOfSatisfying(
            AdminResult.Refused.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
  }

  @Test
  void protectsTheInternalTopicFromClients() {
    TopicSpec offsets = TopicSpec.of(TopicNames.GROUP_OFFSETS, 1, 1, Map.of());
    assertRefused(Reason.INVALID_NAME, admin.createTopic(CLIENT, offsets, false));
    assertThat(get(admin.createTopic(Caller.NODE, offsets, false))).isEqualTo(AdminResult.DONE);

    assertRefused(
        Reason.INVALID_REQUEST, admin.addPartitions(CLIENT, offsets.id(), 2, List.of(), false));
    assertRefused(Reason.INVALID_REQUEST, admin.deleteTopic(CLIENT, offsets.id(), false));
    PartitionId first = new PartitionId(offsets.id(), 0);
    Map<PartitionId, Long> all = Map.of(first, Admin.HIGH_WATERMARK);
    assertThat(get(admin.deleteRecords(CLIENT, all)).get(first))
        .isInstanceOf(TrimResult.NotAllowed.class);
    assertThat(get(admin.deleteRecords(Caller.NODE, all)).get(first))
        .isInstanceOf(TrimResult.Trimmed.class);
  }

  @ParameterizedTest
  @CsvSource({
    "errors.deadletterqueue.group.enable, true",
    "remote.copy.lag.bytes, 1",
    "remote.copy.lag.ms, 1"
  })
  void namesTheLevelThatATopicConfigOfKafka44Needs(String name, String value) {
    TopicSpec topic = TopicSpec.of("t", 1, 1, Map.of(name, value));
    for (FeatureLevel level : List.of(FeatureLevel.INITIAL, FeatureLevel.TIERING)) {
      try (GatewayLog old = new GatewayLog(level)) {
        old.register(GatewayLog.NODE, "127.0.0.1", 9092);
        for (boolean validatesOnly : List.of(true, false)) {
          assertThat(get(old.admin().createTopic(CLIENT, topic, validatesOnly)))
              .asString()
              .contains("INVALID_CONFIG", name, "feature level 8");
        }
      }
    }
    assertThat(get(admin.createTopic(CLIENT, topic, false))).isEqualTo(AdminResult.DONE);
  }

  @Test
  void createsTheStateTopicOfShareGroupsOnlyForANodeAtLevelEight() {
    TopicSpec state =
        new TopicSpec(
            TopicId.SHARE_GROUP_STATE, TopicNames.SHARE_GROUP_STATE, 1, 1, false, Map.of());
    try (GatewayLog old = new GatewayLog(FeatureLevel.TIERING)) {
      old.register(GatewayLog.NODE, "127.0.0.1", 9092);
      assertThat(get(old.admin().createTopic(Caller.NODE, state, false)))
          .asString()
          .contains("feature level 8");
    }
    assertRefused(Reason.INVALID_NAME, admin.createTopic(CLIENT, state, false));
    assertThat(get(admin.createTopic(Caller.NODE, state, false))).isEqualTo(AdminResult.DONE);
    assertRefused(Reason.INVALID_REQUEST, admin.deleteTopic(CLIENT, state.id(), false));
    assertRefused(
        Reason.INVALID_REQUEST, admin.addPartitions(CLIENT, state.id(), 2, List.of(), false));
  }

  @Test
  void aQuorumChangeThatTimesOutIsNotARefusal() {
    assertThat(
            admin
                .changeCluster(CLIENT, ClusterChange.ADD_VOTER, new NodeId(99), false)
                .toCompletableFuture())
        .isCompletedExceptionally();
  }

  @Test
  void validatingAnUpgradeAsksTheNodes() {
    try (GatewayLog old = new GatewayLog(FeatureLevel.INITIAL)) {
      int level = FeatureLevel.HIGHEST.number();
      assertThat(get(old.admin().finalizeUpgrade(CLIENT, level, true))).isEqualTo(AdminResult.DONE);
      old.register(new NodeId(3), "other", 9092);
      old.down(new NodeId(3));
      assertRefused(Reason.INVALID_REQUEST, old.admin().finalizeUpgrade(CLIENT, level, true));
      assertThat(old.metadata().featureLevel()).isEqualTo(FeatureLevel.INITIAL);
    }
  }

  @Test
  void refusesToMoveASegmentThatHasRolled() {
    TopicRecord topic = log.create("t", 1, Map.of());
    SegmentId old = topic.partitions().get(0).last().id();
    log.sealDamaged("t", 0, 5);
    assertThat(
            get(
                admin.moveLeader(
                    CLIENT, new PartitionId(topic.id(), 0), old, GatewayLog.NODE, false)))
        .asString()
        .contains("t-0 has rolled from segment " + old);
  }

  @Test
  void validationChangesNothing() {
    TopicRecord topic = log.create("t", 1, Map.of());
    log.register(new NodeId(3), "other", 9092);
    PartitionId partition = new PartitionId(topic.id(), 0);
    SegmentId open = topic.partitions().get(0).last().id();
    List<ConfigUpdate> updates = List.of(new ConfigUpdate("retention.ms", "1"));
    MetadataState before = log.metadata();

    assertThat(
            List.of(
                admin.createTopic(CLIENT, TopicSpec.of("u", 1, 1, Map.of()), true),
                admin.addPartitions(CLIENT, topic.id(), 2, List.of(), true),
                admin.alterTopic(
                    CLIENT, new TopicChange(topic.id(), TopicChange.ANY_VERSION, updates, 2), true),
                admin.alterGroupConfigs(CLIENT, "g", updates, true),
                admin.moveLeader(CLIENT, partition, open, new NodeId(3), true),
                admin.deleteTopic(CLIENT, topic.id(), true),
                admin.setDraining(CLIENT, new NodeId(3), true, true),
                admin.cancelReassignments(CLIENT, topic.id(), Set.of(0), true),
                admin.electPreferredLeaders(CLIENT, topic.id(), Set.of(0), true)))
        .allSatisfy(stage -> assertThat(get(stage)).isEqualTo(AdminResult.DONE));
    assertRefused(
        Reason.TOPIC_EXISTS, admin.createTopic(CLIENT, TopicSpec.of("t", 1, 1, Map.of()), true));
    assertRefused(
        Reason.UNKNOWN_TOPIC,
        admin.addPartitions(CLIENT, new TopicId(UUID.randomUUID()), 2, List.of(), true));

    assertThat(log.metadata()).isSameAs(before);
    assertThat(log.admin.replication.told).isEmpty();
  }
}
