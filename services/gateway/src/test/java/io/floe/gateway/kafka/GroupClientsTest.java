package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.AuthorizingGateway.errors;
import static io.floe.gateway.kafka.AuthorizingGateway.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.GroupDescription;
import io.floe.adminclient.GroupSummary;
import io.floe.adminclient.RemoteRecords;
import io.floe.api.log.AppendResult;
import io.floe.gateway.GatewayFixture;
import io.floe.model.metadata.TopicNames;
import io.floe.testsupport.log.MemoryPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumer groups as Kafka's own Java clients use them, with both protocols.
final class GroupClientsTest {
  private static final String SHORT_TIMES =
      "kafka { group.min.session.timeout.ms = 1000,"
          + " group.consumer.min.session.timeout.ms = 1000,"
          + " group.consumer.min.heartbeat.interval.ms = 200,"
          + " group.consumer.session.timeout.ms = 30000,"
          + " group.consumer.heartbeat.interval.ms = 300 }";

  private GatewayFixture fixture;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start("", SHORT_TIMES);
  }

  private void startAnew(String groupSettings) throws Exception {
    fixture.close();
    fixture = GatewayFixture.start("", groupSettings);
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  private KafkaConsumer<byte[], byte[]> member(
      String protocol, String group, @Nullable String instance, Object... others) {
    Map<String, Object> settings = fixture.client(others);
    settings.putAll(
        Map.of(
            "group.id",
            group,
            "group.protocol",
            protocol,
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest"));
    if (instance != null) {
      settings.put("group.instance.id", instance);
    }
    if (protocol.equals("classic")) {
      settings.put("session.timeout.ms", 30_000);
      settings.put("heartbeat.interval.ms", 300);
    }
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void produce(String topic, int partition, int count) {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            fixture.client(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < count; i++) {
        var _ =
            producer.send(new ProducerRecord<>(topic, partition, null, ("" + i).getBytes(UTF_8)));
      }
    }
  }

  private static void until(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("waited too long").isLessThan(deadline);
    }
  }

  private static void pollUntil(
      BooleanSupplier condition, List<KafkaConsumer<byte[], byte[]>> members) {
    until(
        () -> {
          members.forEach(member -> member.poll(Duration.ofMillis(50)));
          return condition.getAsBoolean();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void goesOnWhereTheGroupWas(String protocol) {
    fixture.log.create("t", 1, Map.of());
    produce("t", 0, 10);
    TopicPartition partition = new TopicPartition("t", 0);
    try (KafkaConsumer<byte[], byte[]> first = member(protocol, "g", null)) {
      first.subscribe(List.of("t"));
      List<Long> offsets = new ArrayList<>();
      until(
          () -> {
            first.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
            return offsets.size() == 10;
          });
      first.commitSync(Map.of(partition, new OffsetAndMetadata(7, "half")));
      assertThat(first.committed(Set.of(partition)).get(partition))
          .satisfies(committed -> assertThat(committed.metadata()).isEqualTo("half"));
    }
    try (KafkaConsumer<byte[], byte[]> second = member(protocol, "g", null)) {
      second.subscribe(List.of("t"));
      List<Long> offsets = new ArrayList<>();
      until(
          () -> {
            second.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
            return offsets.size() == 3;
          });
      assertThat(offsets).containsExactly(7L, 8L, 9L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void twoMembersShareThePartitionsAndTheSecondGivesItsShareBack(String protocol) {
    fixture.log.create("t", 4, Map.of());
    try (KafkaConsumer<byte[], byte[]> first = member(protocol, "g", null)) {
      first.subscribe(List.of("t"));
      pollUntil(() -> first.assignment().size() == 4, List.of(first));
      try (KafkaConsumer<byte[], byte[]> second = member(protocol, "g", null)) {
        second.subscribe(List.of("t"));
        pollUntil(
            () -> first.assignment().size() == 2 && second.assignment().size() == 2,
            List.of(first, second));
        Set<TopicPartition> all = new HashSet<>(first.assignment());
        all.addAll(second.assignment());
        assertThat(all).hasSize(4);
      }
      pollUntil(() -> first.assignment().size() == 4, List.of(first));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aStaticMemberComesBackToItsPartitions(String protocol) {
    fixture.log.create("t", 4, Map.of());
    try (KafkaConsumer<byte[], byte[]> other = member(protocol, "g", "other")) {
      other.subscribe(List.of("t"));
      Set<TopicPartition> before;
      try (KafkaConsumer<byte[], byte[]> first = member(protocol, "g", "one")) {
        first.subscribe(List.of("t"));
        pollUntil(
            () -> first.assignment().size() == 2 && other.assignment().size() == 2,
            List.of(first, other));
        before = Set.copyOf(first.assignment());
      }
      try (KafkaConsumer<byte[], byte[]> again = member(protocol, "g", "one")) {
        again.subscribe(List.of("t"));
        pollUntil(() -> again.assignment().size() == 2, List.of(again, other));
        assertThat(again.assignment()).isEqualTo(before);
        assertThat(other.assignment()).hasSize(2);
      }
    }
  }

  @Test
  void aNewTopicReachesTheMembers() {
    try (KafkaConsumer<byte[], byte[]> member =
        member("consumer", "g", null, "allow.auto.create.topics", false)) {
      member.subscribe(List.of("later"));
      member.poll(Duration.ofMillis(500));
      fixture.log.create("later", 2, Map.of());
      pollUntil(() -> member.assignment().size() == 2, List.of(member));
      assertThat(member.assignment())
          .containsExactlyInAnyOrder(
              new TopicPartition("later", 0), new TopicPartition("later", 1));
    }
  }

  @Test
  void toolsSeeGroupsAndMoveThem() {
    fixture.log.create("t", 2, Map.of());
    produce("t", 0, 10);
    try (ClusterConnection log = ClusterConnection.connect(fixture.bootstrap())) {
      assertThat(log.groups().list()).isEmpty();
      try (RemoteRecords records =
          log.consume(
              new ConsumeOptions(
                  "t", "g", Set.of(), new ConsumeOptions.Start.Earliest(), 4, false))) {
        for (int i = 0; i < 4; i++) {
          assertThat(records.next().offset()).isEqualTo(i);
        }
        assertThat(records.hasNext()).isFalse();
        records.processed();
        GroupDescription busy = log.groups().describe("g");
        assertThat(busy.members()).hasSize(1);
        assertThat(busy.type()).isEqualTo("consumer");
      }
      assertThat(log.groups().list()).containsExactly(new GroupSummary("g", "consumer", "Empty"));
      GroupDescription.Progress progress = log.groups().describe("g").progress().get(0);
      assertThat(progress.committed()).isEqualTo(4);
      assertThat(progress.lagRecords()).isEqualTo(6);
      assertThat(progress.lagMillis()).isBetween(0L, 60_000L);
      assertThat(
              log.groups()
                  .reset("g", "t", Set.of(0), new ConsumeOptions.Start.Offset(9), true)
                  .get(0)
                  .before())
          .isEqualTo(4);
      log.groups().reset("g", "t", Set.of(0), new ConsumeOptions.Start.Latest(), false);
      GroupDescription.Progress after = log.groups().describe("g").progress().get(0);
      assertThat(after.committed()).isEqualTo(10);
      assertThat(after.lagRecords()).isZero();
      assertThat(after.lagMillis()).isZero();
      log.groups().deleteOffsets("g", "t");
      assertThat(log.groups().describe("g").progress()).isEmpty();
      log.groups().delete("g");
      assertThat(log.groups().list()).isEmpty();
    }
  }

  @Test
  void toolsDescribeGroupsOfKafkaStreams() throws Exception {
    fixture.close();
    fixture = GatewayFixture.start("", "kafka.group.streams.initial.rebalance.delay.ms = 0");
    fixture.log.create("t", 2, Map.of());
    produce("t", 1, 3);
    try (RawClient streams = new RawClient(fixture.port());
        ClusterConnection log = ClusterConnection.connect(fixture.bootstrap())) {
      fixture.groups.ensureTopic().get(60, TimeUnit.SECONDS);
      StreamsGroupHeartbeatRequestData join = GroupBodies.streamsHeartbeat("app");
      until(
          () -> {
            try {
              StreamsGroupHeartbeatResponseData joined =
                  streams.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, join);
              return joined.errorCode() == 0
                  && joined.activeTasks() != null
                  && !joined.activeTasks().isEmpty();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      assertThat(log.groups().list())
          .allSatisfy(group -> assertThat(group.type()).isEqualTo("streams"))
          .hasSize(1);
      GroupDescription found = log.groups().describe("app");
      assertThat(found.type()).isEqualTo("streams");
      assertThat(found.members())
          .singleElement()
          .satisfies(
              member -> {
                assertThat(member.memberId()).isEqualTo(join.memberId());
                assertThat(member.partitions()).containsExactly("t-0", "t-1");
              });
      assertThat(found.progress())
          .extracting(GroupDescription.Progress::lagRecords)
          .containsExactly(0L, 3L);
      assertThatThrownBy(() -> log.groups().describe("none"))
          .hasMessageContaining("none not found");
    }
  }

  @Test
  void streamsApplicationsHearWhyTheirInternalTopicsAreMissing() throws Exception {
    fixture.log.create("t", 1, Map.of());
    fixture.groups.ensureTopic().get(60, TimeUnit.SECONDS);
    StreamsGroupHeartbeatRequestData join = GroupBodies.streamsHeartbeat("app");
    join.topology()
        .subtopologies()
        .getFirst()
        .setStateChangelogTopics(
            List.of(
                new StreamsGroupHeartbeatRequestData.TopicInfo()
                    .setName("app-changelog")
                    .setTopicConfigs(
                        List.of(
                            new StreamsGroupHeartbeatRequestData.KeyValue()
                                .setKey("compression.type")
                                .setValue("brotli")))));
    try (RawClient streams = new RawClient(fixture.port())) {
      StreamsGroupHeartbeatResponseData joined;
      do {
        joined = streams.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, join);
      } while (joined.errorCode() != 0);
      assertThat(joined.status())
          .extracting(StreamsGroupHeartbeatResponseData.Status::statusDetail)
          .anySatisfy(
              detail ->
                  assertThat(detail)
                      .endsWith(
                          "; Creation failed: app-changelog (compression.type=brotli is not supported,"
                              + " only producer, uncompressed, gzip, snappy, lz4, zstd)."));
    }
  }

  @Test
  void descriptionsSayWhatClientsMayDoWithAGroup() throws Exception {
    fixture.log.create("t", 1, Map.of());
    try (Admin admin = Admin.create(fixture.client());
        RawClient members = new RawClient(fixture.port())) {
      commit(admin, "classic", new TopicPartition("t", 0), 0);
      ConsumerGroupHeartbeatResponseData consumer;
      do {
        consumer =
            members.call(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, GroupBodies.consumerHeartbeat(1, "consumer"));
      } while (consumer.errorCode() != 0);
      StreamsGroupHeartbeatResponseData streams;
      do {
        streams =
            members.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, GroupBodies.streamsHeartbeat("app"));
      } while (streams.errorCode() != 0);
      List<Set<AclOperation>> allowed = new ArrayList<>();
      admin
          .describeConsumerGroups(
              List.of("classic", "consumer"),
              new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
          .all()
          .get()
          .values()
          .forEach(group -> allowed.add(group.authorizedOperations()));
      admin
          .describeStreamsGroups(
              List.of("app"), new DescribeStreamsGroupsOptions().includeAuthorizedOperations(true))
          .all()
          .get()
          .values()
          .forEach(group -> allowed.add(group.authorizedOperations()));
      assertThat(allowed)
          .hasSize(3)
          .containsOnly(
              Set.of(
                  AclOperation.READ,
                  AclOperation.DESCRIBE,
                  AclOperation.DELETE,
                  AclOperation.DESCRIBE_CONFIGS,
                  AclOperation.ALTER_CONFIGS));
    }
  }

  @Test
  void aTopicBeginsWithoutTheOffsetsOfADeletedOneOfItsName() throws Exception {
    TopicPartition partition = new TopicPartition("t", 0);
    ListConsumerGroupOffsetsSpec asked =
        new ListConsumerGroupOffsetsSpec().topicPartitions(List.of(partition));
    try (Admin admin = Admin.create(fixture.client())) {
      fixture.log.create("t", 1, Map.of());
      commit(admin, "g", partition, 7);
      List<MemoryPartition> internal = List.of(memory(0), memory(1), memory(2), memory(3));
      // The old offset cannot go yet.
      internal.forEach(MemoryPartition::holdCommits);
      admin.deleteTopics(List.of("t")).all().get();
      fixture.log.create("t", 1, Map.of());
      assertThat(
              admin
                  .listConsumerGroupOffsets(Map.of("g", asked))
                  .partitionsToOffsetAndMetadata("g")
                  .get())
          .containsEntry(partition, null);
      internal.forEach(MemoryPartition::commitHeld);
      until(() -> committed(admin, "g").isEmpty());
      commit(admin, "g", partition, 3);
      assertThat(committed(admin, "g")).containsEntry(partition, new OffsetAndMetadata(3));
    }
  }

  private static void commit(Admin admin, String group, TopicPartition partition, long offset)
      throws Exception {
    admin
        .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  @Test
  void offsetsExpireAndTheSettingsReachTheCoordinator() throws Exception {
    fixture.close();
    fixture = GatewayFixture.start("", "kafka.offsets.retention.check.interval.ms = 50");
    fixture.log.create("t", 1, Map.of());
    TopicPartition partition = new TopicPartition("t", 0);
    try (Admin admin = Admin.create(fixture.client());
        RawClient old = new RawClient(fixture.port())) {
      admin
          .alterConsumerGroupOffsets("kept", Map.of(partition, new OffsetAndMetadata(0)))
          .all()
          .get();
      // Old clients say themselves how long an offset lives; the setting is in minutes.
      var commit = GroupBodies.commit("short", "t", Uuid.randomUuid()).setRetentionTimeMs(500);
      // Waits until the coordinator has loaded the group's partition.
      assertThat(committed(admin, "short")).isEmpty();
      long beginMillis = System.currentTimeMillis();
      assertThat(errors(send(old, ApiKeys.OFFSET_COMMIT, 4, commit))).isEmpty();

      until(() -> committed(admin, "short").isEmpty());

      assertThat(System.currentTimeMillis() - beginMillis).isGreaterThanOrEqualTo(500);
      assertThat(committed(admin, "kept")).containsKey(partition);
    }
  }

  @Test
  void aGroupFormsWithoutWaitingForItsHeartbeatInterval() throws Exception {
    // Longer than this test may take.
    startAnew(
        "kafka.group.consumer { heartbeat.interval.ms = 300000, max.heartbeat.interval.ms = 300000,"
            + " session.timeout.ms = 900000, max.session.timeout.ms = 900000 }");
    fixture.log.create("t", 4, Map.of());
    try (KafkaConsumer<byte[], byte[]> first = member("consumer", "g", null);
        KafkaConsumer<byte[], byte[]> second = member("consumer", "g", null)) {
      first.subscribe(List.of("t"));
      pollUntil(() -> first.assignment().size() == 4, List.of(first));
      second.subscribe(List.of("t"));
      pollUntil(() -> second.assignment().size() == 2, List.of(first, second));
      assertThat(first.assignment()).hasSize(2).doesNotContainAnyElementsOf(second.assignment());
    }
  }

  @Test
  void aGroupsOwnConfigsReachItsMembers() throws Exception {
    // It is new members that ask below, and they would be called back early.
    startAnew(SHORT_TIMES + ", rebalance-heartbeat-interval = 0");
    fixture.log.create("t", 1, Map.of());
    String interval = "consumer.heartbeat.interval.ms";
    try (Admin admin = Admin.create(fixture.client());
        RawClient client = new RawClient(fixture.port())) {
      // Makes the coordinator, which is asked without being looked for below.
      assertThat(committed(admin, "g")).isEmpty();
      alterGroup(admin, "g", AlterConfigOp.OpType.SET, interval, "777");
      until(() -> heartbeatInterval(client, "g") == 777);
      until(() -> heartbeatInterval(client, "other") == 300);

      ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "g");
      Config described =
          requireNonNull(admin.describeConfigs(List.of(group)).all().get().get(group));
      assertThat(described.get(interval).value()).isEqualTo("777");
      assertThat(described.get(interval).isDefault()).isFalse();
      assertThat(described.get("consumer.session.timeout.ms").value()).isEqualTo("30000");
      assertThat(
              admin
                  .listConfigResources(
                      Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                  .all()
                  .get())
          .containsExactly(group);
      assertThat(admin.listConfigResources().all().get()).contains(group);

      for (String[] wrong :
          new String[][] {
            {interval, "1"}, {interval, "soon"}, {"no.such.config", "1"}, {"share.session", "1"}
          }) {
        assertThatThrownBy(
                () -> alterGroup(admin, "g", AlterConfigOp.OpType.SET, wrong[0], wrong[1]))
            .hasCauseInstanceOf(InvalidConfigurationException.class);
      }
      alterGroup(admin, "g", AlterConfigOp.OpType.DELETE, interval, "");
      until(() -> heartbeatInterval(client, "g") == 300);
    }
  }

  private static void alterGroup(
      Admin admin, String group, AlterConfigOp.OpType operation, String name, String value)
      throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, group),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
        .all()
        .get();
  }

  /// What the coordinator tells a new member; -1 while it cannot answer.
  private static int heartbeatInterval(RawClient client, String group) {
    try {
      ConsumerGroupHeartbeatResponseData answer =
          client.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, GroupBodies.consumerHeartbeat(1, group));
      return answer.errorCode() == 0 ? answer.heartbeatIntervalMs() : -1;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group) {
    try {
      return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void clientsMayNotTouchTheInternalTopic() throws Exception {
    try (Admin admin = Admin.create(fixture.client());
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                fixture.client(), new ByteArraySerializer(), new ByteArraySerializer())) {
      fixture.groups.ensureTopic().get(60, TimeUnit.SECONDS);
      assertThat(admin.listTopics().names().get()).doesNotContain(TopicNames.GROUP_OFFSETS);
      assertThat(
              admin
                  .describeTopics(List.of(TopicNames.GROUP_OFFSETS))
                  .allTopicNames()
                  .get()
                  .values())
          .allMatch(TopicDescription::isInternal)
          .hasSize(1);
      assertThatThrownBy(
              () ->
                  producer
                      .send(new ProducerRecord<>(TopicNames.GROUP_OFFSETS, 0, new byte[1], null))
                      .get())
          .hasCauseInstanceOf(InvalidTopicException.class);
      assertThatThrownBy(() -> admin.deleteTopics(List.of(TopicNames.GROUP_OFFSETS)).all().get())
          .hasMessageContaining("internal");
      assertThatThrownBy(
              () ->
                  admin
                      .deleteRecords(
                          Map.of(
                              new TopicPartition(TopicNames.GROUP_OFFSETS, 0),
                              RecordsToDelete.beforeOffset(0)))
                      .all()
                      .get())
          .hasCauseInstanceOf(InvalidTopicException.class);
    }
  }

  @Test
  void aFailedAppendFailsTheCommitAndTheGroupGoesOnWithWhatItHad() throws Exception {
    fixture.log.create("t", 1, Map.of());
    TopicPartition partition = new TopicPartition("t", 0);
    try (Admin admin = Admin.create(fixture.client());
        RawClient client = new RawClient(fixture.port())) {
      admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(1))).all().get();
      List<MemoryPartition> all = List.of(memory(0), memory(1), memory(2), memory(3));
      all.forEach(internal -> internal.refuse(AppendResult.Reason.NO_SPACE));
      // Kafka's admin client would send this commit again until its timeout.
      var refused = GroupBodies.commit("g", "t", Uuid.ZERO_UUID);
      assertThat(errors(send(client, ApiKeys.OFFSET_COMMIT, 9, refused)))
          .containsExactly(Errors.NOT_COORDINATOR);
      all.forEach(internal -> internal.refuse(null));
    }
    try (Admin admin = Admin.create(fixture.client())) {
      assertThat(requireNonNull(committed(admin, "g").get(partition)).offset()).isEqualTo(1);
      admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(3))).all().get();
      assertThat(requireNonNull(committed(admin, "g").get(partition)).offset()).isEqualTo(3);
    }
  }

  private MemoryPartition memory(int index) {
    return fixture.log.memory(TopicNames.GROUP_OFFSETS, index);
  }
}
