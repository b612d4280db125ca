package io.floe.multijvm;

import static io.floe.multijvm.ClusterRecoveryMultiJvmTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.FileTrees;
import io.floe.model.metadata.MetadataState;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.testsupport.objects.FaultProxy;
import io.floe.testsupport.objects.SeaweedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A cluster on S3 writes under faults, loses all its disks while it writes, and is restored from
/// the bucket alone.
@Tag("full")
final class TieredRestoreMultiJvmTest {
  private static final List<TopicPartition> LEDGER =
      IntStream.range(0, 3).mapToObj(index -> new TopicPartition("ledger", index)).toList();
  private static final TopicPartition TABLE = new TopicPartition("table", 0);
  private static final String GROUP = "auditors";
  private static final int KEYS = 20;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @TempDir Path directory;

  /// The last transaction whose commit was acknowledged.
  private final AtomicInteger committed = new AtomicInteger();

  private volatile Duration pauseBetweenTransactions = Duration.ofMillis(50);
  private volatile boolean isStopped;

  @Test
  void restoresEveryRecordAbortAndGroupOffsetUpToTheRestorePoint() throws Exception {
    try (ProxiedBucket bucket = ProxiedBucket.start(directory)) {
      checkBadSettings(bucket);
      TestCluster cluster =
          fixture.onLoopback(
              bucket
                  .configure(ClusterOptions.of(3))
                  .with("floe.tiering.interval", "3s")
                  .with("floe.tiering.points-kept", "2")
                  .with("floe.tiering.sweep-interval", "6s")
                  .with("floe.groups.partitions", "3")
                  .with("floe.transactions.partitions", "3")
                  .with("floe.compaction.check-interval", "1s"));
      cluster.form(3);
      create(cluster);
      Thread teller = Thread.ofPlatform().daemon().start(() -> transact(cluster));
      Map<TopicPartition, List<String>> all;
      Map<TopicPartition, List<String>> visible;
      int beforePoint;
      MetadataState before;
      try {
        injectFaults(cluster, bucket.proxy());
        // Each later step reads all objects, so their number must not grow as fast as it reads.
        pauseBetweenTransactions = Duration.ofMillis(500);
        beforePoint = committed.get();
        all = read(cluster, "read_uncommitted");
        visible = read(cluster, "read_committed");
        long begun = metadata(cluster).tiering().begunPoint();
        eventually(
            "a complete restore point",
            () ->
                metadata(cluster).tiering().points().stream()
                    .anyMatch(point -> point.number() > begun && point.behind() == 0));
        before = metadata(cluster);
        String[] verify = {"tiering", "verify", "--deep", "-b", cluster.kafka(1)};
        assertThat(Commands.floe(ProxiedBucket.SCAN_LIMIT, "", verify).ok().out())
            .contains(", 0 damaged");
        assertThat(Commands.floe("", "tiering", "status", "-b", cluster.kafka(2)).ok().out())
            .contains("s3://floe/prod", "restore point");
        for (int node = 1; node <= 3; node++) {
          cluster.kill(node);
        }
      } finally {
        isStopped = true;
        teller.interrupt();
        teller.join();
      }
      assertThat(before.topic("ledger").partitions())
          .allMatch(partition -> partition.chain().getFirst().isEvicted());
      assertThat(before.topic("table").partition(0).compaction().generation()).isPositive();
      for (int node = 1; node <= 3; node++) {
        FileTrees.delete(cluster.dataDir(node));
        assertThat(Files.readString(cluster.log(node)))
            .doesNotContain(SeaweedServer.SECRET_KEY)
            .doesNotContain("failed unexpectedly");
      }

      String dataDir = cluster.dataDir(1).toString();
      assertThat(bucket.floe("cluster", "restore", "-d", dataDir).ok().out())
          .contains("ledger-2", "Dry run");
      assertThat(cluster.dataDir(1)).doesNotExist();
      bucket.floe("cluster", "restore", "-d", dataDir, "--accept-loss").ok();
      cluster.form(3);

      MetadataState after = metadata(cluster);
      assertThat(after.clusterId()).isNotEqualTo(before.clusterId());
      assertThat(after.security()).isEqualTo(before.security());
      assertThat(after.topic("table").configs()).isEqualTo(before.topic("table").configs());
      Map<TopicPartition, List<String>> restoredAll = read(cluster, "read_uncommitted");
      Map<TopicPartition, List<String>> restored = read(cluster, "read_committed");
      int offset = groupOffset(cluster);
      assertThat(offset).isGreaterThanOrEqualTo(beforePoint);
      for (TopicPartition partition : LEDGER) {
        assertThat(restoredAll.get(partition))
            .startsWith(all.get(partition).toArray(String[]::new))
            .anyMatch(record -> record.contains("abort"));
        assertThat(restored.get(partition))
            .startsWith(visible.get(partition).toArray(String[]::new))
            .noneMatch(record -> record.contains("abort"))
            .as("the transaction that committed the group's offset")
            .anyMatch(record -> record.contains(" commit-" + offset + " "));
      }
      Map<String, Integer> table = latestByKey(restored.get(TABLE));
      latestByKey(visible.get(TABLE))
          .forEach(
              (key, number) ->
                  assertThat(table.get(key)).as("key " + key).isGreaterThanOrEqualTo(number));
      assertThat(restored.get(TABLE)).noneMatch(record -> record.contains("abort"));

      isStopped = false;
      Thread resumed = Thread.ofPlatform().daemon().start(() -> transact(cluster));
      try {
        awaitProgress(5);
      } finally {
        isStopped = true;
        resumed.join();
      }
    }
  }

  private void checkBadSettings(ProxiedBucket bucket) throws Exception {
    Path wrong =
        Files.writeString(
            directory.resolve("wrong"),
            "[default]\naws_access_key_id = %s\naws_secret_access_key = hush-hush\n"
                .formatted(SeaweedServer.ACCESS_KEY));
    Commands.Result denied =
        bucket.floe(
            "config", "check", "--changed", "--set", "floe.tiering.s3.credentials-file=" + wrong);
    assertThat(denied.exitCode()).isEqualTo(2);
    assertThat(denied.out() + denied.err()).contains("credentials").doesNotContain("hush-hush");
    assertThat(bucket.floe("config", "check", "--set", "floe.tiering.url=s3://absent").err())
        .contains("absent");
    bucket.floe("config", "check").ok();
  }

  private static void create(TestCluster cluster) throws Exception {
    Map<String, String> tiered =
        Map.of(
            "remote.storage.enable", "true", "local.retention.bytes", "0", "segment.bytes", "4096");
    Map<String, String> compacted = new HashMap<>(tiered);
    compacted.putAll(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.1"));
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("ledger", LEDGER.size(), (short) 3).configs(tiered),
                  new NewTopic("table", 1, (short) 3).configs(compacted)))
          .all()
          .get();
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "alice",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                      "a long password")))
          .all()
          .get();
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, "ledger", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW))))
          .all()
          .get();
    }
  }

  private void injectFaults(TestCluster cluster, FaultProxy proxy) throws Exception {
    proxy.delayEach(10);
    proxy.limitPages(20);
    eventually("the first restore point", () -> metadata(cluster).tiering().committedPoint() > 0);
    for (int node = 1; node <= 3; node++) {
      awaitProgress(20);
      proxy.refuse(30);
      cluster.kill(node);
      awaitProgress(20);
      proxy.truncate(10);
      cluster.launch(node).awaitReady(TestCluster.READY_LIMIT);
    }
    awaitProgress(20);
    proxy.refuse(0);
    proxy.truncate(0);
  }

  private void awaitProgress(int transactions) throws Exception {
    int before = committed.get();
    eventually("more transactions", () -> committed.get() >= before + transactions);
  }

  /// Each transaction writes to every partition, and commits its number as the group's offset.
  /// Every fourth aborts.
  private void transact(TestCluster cluster) {
    Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
    settings.putAll(
        Map.of(
            "transactional.id",
            "teller",
            "transaction.timeout.ms",
            20_000,
            "max.block.ms",
            20_000));
    int number = committed.get();
    while (!isStopped) {
      KafkaProducer<String, String> producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      try {
        producer.initTransactions();
        while (!isStopped) {
          boolean isCommit = ++number % 4 != 0;
          String value = (isCommit ? "commit-" : "abort-") + number + " " + "x".repeat(300);
          producer.beginTransaction();
          for (TopicPartition partition :
              Stream.concat(LEDGER.stream(), Stream.of(TABLE)).toList()) {
            var _ =
                producer.send(
                    new ProducerRecord<>(
                        partition.topic(),
                        partition.partition(),
                        "k" + (number / 3) % KEYS,
                        value));
          }
          producer.sendOffsetsToTransaction(
              Map.of(LEDGER.getFirst(), new OffsetAndMetadata(number)), group());
          producer.flush();
          if (isCommit) {
            producer.commitTransaction();
            committed.set(number);
          } else {
            producer.abortTransaction();
          }
          LockSupport.parkNanos(pauseBetweenTransactions.toNanos());
        }
      } catch (KafkaException | IllegalStateException e) {
        System.out.println("the teller starts again: " + e);
      } finally {
        var _ = Thread.interrupted();
        producer.close(Duration.ZERO);
      }
    }
  }

  @SuppressWarnings("removal")
  private static ConsumerGroupMetadata group() {
    return new ConsumerGroupMetadata(GROUP);
  }

  private static int groupOffset(TestCluster cluster) throws Exception {
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      return (int)
          admin
              .listConsumerGroupOffsets(GROUP)
              .partitionsToOffsetAndMetadata()
              .get()
              .get(LEDGER.getFirst())
              .offset();
    }
  }

  /// Each record as `OFFSET KEY VALUE TIMESTAMP`, at least up to the present end.
  private static Map<TopicPartition, List<String>> read(TestCluster cluster, String isolation)
      throws Exception {
    Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
    settings.putAll(
        Map.of(
            "isolation.level",
            isolation,
            "auto.offset.reset",
            "none",
            "max.poll.records",
            100_000));
    Map<TopicPartition, List<String>> records = new HashMap<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(Stream.concat(LEDGER.stream(), Stream.of(TABLE)).toList());
      consumer.seekToBeginning(consumer.assignment());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      long deadlineNanos = System.nanoTime() + Duration.ofMinutes(3).toNanos();
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        assertThat(System.nanoTime()).as("the end of the log in time").isLessThan(deadlineNanos);
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          records
              .computeIfAbsent(
                  new TopicPartition(record.topic(), record.partition()), _ -> new ArrayList<>())
              .add(
                  record.offset()
                      + " "
                      + record.key()
                      + " "
                      + record.value()
                      + " "
                      + record.timestamp());
        }
      }
    }
    return records;
  }

  private static Map<String, Integer> latestByKey(List<String> records) {
    Map<String, Integer> latest = new HashMap<>();
    for (String record : records) {
      String[] words = record.split("[ -]", -1);
      latest.put(words[1], Integer.valueOf(words[3]));
    }
    return latest;
  }

  private static MetadataState metadata(TestCluster cluster) throws Exception {
    return Tool.retry(cluster, 1, Duration.ofMinutes(1), StoredSegments::metadata);
  }
}
