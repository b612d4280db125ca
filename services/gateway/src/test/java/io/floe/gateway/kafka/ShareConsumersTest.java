package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.api.admin.TopicChange;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Kafka's share consumer and admin client on a node in memory.
final class ShareConsumersTest {
  private static GatewayFixture node;
  private static Admin admin;

  @BeforeAll
  static void start() throws IOException {
    node = GatewayFixture.start("", "kafka.group.share.assignment.interval.ms = 0");
    admin = Admin.create(node.client());
  }

  @AfterAll
  static void stop() {
    admin.close();
    node.close();
  }

  private static void configure(String group, Map<String, String> configs) throws Exception {
    List<AlterConfigOp> changes =
        configs.entrySet().stream()
            .map(
                each ->
                    new AlterConfigOp(
                        new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
        .all()
        .get();
  }

  private static KafkaShareConsumer<String, String> consumer(String group, String topic) {
    KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(
            node.client(
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  private static SharePartitionOffsetInfo position(String group, String topic) throws Exception {
    return admin
        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(group)
        .get()
        .get(new TopicPartition(topic, 0));
  }

  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> consumer) {
    List<ConsumerRecord<String, String>> taken = new ArrayList<>();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              consumer.poll(Duration.ofMillis(50)).forEach(taken::add);
              return !taken.isEmpty();
            });
    return taken;
  }

  @Test
  void threeWorkersKeepEachKeysOrderThroughRetriesAndDeadLetters() throws Exception {
    node.log.create("jobs", 1);
    node.log.create("dlq.jobs", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    for (int i = 0; i < 60; i++) {
      node.log.memory("jobs", 0).fillOne("k" + i % 4, "job " + i, List.of());
    }
    configure(
        "workers",
        Map.of(
            "share.auto.offset.reset", "earliest",
            "share.delivery.count.limit", "3",
            "floe.share.order", "key",
            "floe.share.retry.backoff.ms", "10",
            "errors.deadletterqueue.topic.name", "dlq.jobs",
            "errors.deadletterqueue.copy.record.enable", "true"));
    Map<String, List<Long>> deliveries = new ConcurrentHashMap<>();
    CountDownLatch lastOfEachKey = new CountDownLatch(4);
    Runnable worker =
        () -> {
          try (var consumer = consumer("workers", "jobs")) {
            while (lastOfEachKey.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
              for (var record : consumer.poll(Duration.ofMillis(50))) {
                long offset = record.offset();
                deliveries
                    .computeIfAbsent(record.key(), _ -> new CopyOnWriteArrayList<>())
                    .add(offset);
                boolean fails = offset == 4 || (offset == 5 && record.deliveryCount().get() == 1);
                AcknowledgeType otherwise =
                    offset == 6 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
                consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : otherwise);
                if (offset >= 56) {
                  lastOfEachKey.countDown();
                }
              }
            }
          }
        };
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try {
      for (Future<?> done : Stream.generate(() -> threads.submit(worker)).limit(3).toList()) {
        done.get(30, TimeUnit.SECONDS);
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(deliveries.get("k0")).isSorted().hasSize(17).startsWith(0L, 4L, 4L, 4L, 8L);
    assertThat(deliveries.get("k1")).isSorted().hasSize(16).startsWith(1L, 5L, 5L, 9L);
    assertThat(deliveries.get("k2")).isSorted().hasSize(15);
    assertThat(deliveries.get("k3")).isSorted().hasSize(15);
    assertThat(node.log.memory("dlq.jobs", 0).values()).containsExactlyInAnyOrder("job 4", "job 6");
    assertThat(position("workers", "jobs").startOffset()).isEqualTo(60);
    assertThat(position("workers", "jobs").lag()).contains(0L);
  }

  @Test
  void aGroupIsDescribedResetAndDeleted() throws Exception {
    node.log.create("reset", 1);
    node.log.memory("reset", 0).fill(10, 5);
    TopicPartition partition = new TopicPartition("reset", 0);
    admin.alterShareGroupOffsets("resetters", Map.of(partition, 2L)).all().get();
    try (var consumer = consumer("resetters", "reset")) {
      List<ConsumerRecord<String, String>> records = take(consumer);
      assertThat(records).extracting(ConsumerRecord::value).startsWith("2").hasSize(8);
      for (var record : records) {
        consumer.acknowledge(
            record, record.offset() == 3 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
      }
      assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
      assertThat(position("resetters", "reset").startOffset()).isEqualTo(3);
      assertThat(position("resetters", "reset").lag()).contains(1L);
      assertThat(
              admin
                  .describeShareGroups(List.of("resetters"))
                  .all()
                  .get()
                  .get("resetters")
                  .members())
          .hasSize(1);
    }

    admin.alterShareGroupOffsets("resetters", Map.of(partition, 8L)).all().get();
    try (var consumer = consumer("resetters", "reset")) {
      assertThat(take(consumer)).extracting(ConsumerRecord::value).containsExactly("8", "9");
    }

    admin.deleteShareGroupOffsets("resetters", Set.of("reset")).all().get();
    assertThat(position("resetters", "reset")).isNull();
    admin.deleteShareGroups(List.of("resetters")).all().get();
    assertThat(admin.listGroups().all().get())
        .noneMatch(each -> each.groupId().equals("resetters"));
  }

  @Test
  void aTopicThatMayReuseOffsetsIsRefusedWithTheReason() {
    node.log.create("written", 1, Map.of("floe.durability", "written"));
    try (var consumer = consumer("refused", "written")) {
      assertThatThrownBy(() -> take(consumer))
          .isInstanceOf(InvalidRequestException.class)
          .hasMessageContaining("set floe.durability=synced");
    }
  }

  @Test
  void aWorkerGetsTheRecordsOnBothSidesOfAGapAndTheLagCountsOnlyThem() throws Exception {
    long jump = 1L << 40;
    node.log.create("restored", 1);
    node.log.memory("restored", 0).fill(1, 1);
    node.log.leaveGap("restored", 0, jump);
    node.log.memory("restored", 0).fill(2, 2);
    admin.alterShareGroupOffsets("gap", Map.of(new TopicPartition("restored", 0), 0L)).all().get();
    try (var consumer = consumer("gap", "restored")) {
      List<ConsumerRecord<String, String>> records = take(consumer);
      assertThat(records).extracting(ConsumerRecord::offset).containsExactly(0L, jump, jump + 1);
      consumer.acknowledge(records.get(0), AcknowledgeType.RELEASE);
      consumer.acknowledge(records.get(1), AcknowledgeType.ACCEPT);
      assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());

      assertThat(position("gap", "restored").lag()).contains(2L);
    }
  }

  /// The lag of such a partition relies on this behaviour of Kafka's coordinator.
  @Test
  void aPartitionThatAKnownTopicLackedStartsAtItsFirstRecord() throws Exception {
    node.log.create("partly", 2);
    node.log.memory("partly", 1).fill(2, 2);
    admin.alterShareGroupOffsets("late", Map.of(new TopicPartition("partly", 0), 0L)).all().get();
    try (var consumer = consumer("late", "partly")) {
      assertThat(take(consumer)).extracting(ConsumerRecord::offset).containsExactly(0L, 1L);
    }
  }

  @Test
  void theOffsetsOfATopicThatHasJustBeenCreatedCanBeSet() throws Exception {
    node.log.create("earlier", 1);
    admin.alterShareGroupOffsets("new", Map.of(new TopicPartition("earlier", 0), 0L)).all().get();
    node.log.withoutListeners(() -> node.log.create("fresh", 1));

    admin.alterShareGroupOffsets("new", Map.of(new TopicPartition("fresh", 0), 0L)).all().get();

    assertThat(position("new", "fresh").startOffset()).isZero();
  }

  @Test
  void aWorkerOutlastsATimeInWhichItsTopicCannotBeAQueue() throws Exception {
    node.log.create("changed", 1);
    node.log.memory("changed", 0).fill(1, 1);
    configure("patient", Map.of("share.auto.offset.reset", "earliest"));
    try (var consumer = consumer("patient", "changed")) {
      consumer.acknowledge(take(consumer).getFirst());
      consumer.commitSync();

      setDurability("changed", "written");
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();
                return !node.log.findings().collect().isEmpty();
              });
      assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();

      setDurability("changed", "synced");
      node.log.memory("changed", 0).fill(1, 1);
      assertThat(take(consumer)).extracting(ConsumerRecord::offset).containsExactly(1L);
    }
  }

  /// Without the admin API's check, as a node of an earlier release would.
  private static void setDurability(String topic, String value) {
    node.log.require(
        new MetadataCommand.AlterTopicConfigs(
            node.log.topic(topic).id(),
            TopicChange.ANY_VERSION,
            List.of(new MetadataCommand.ConfigChange("floe.durability", value)),
            null));
  }
}
