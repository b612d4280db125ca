package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static io.floe.multijvm.SourceKafka.committed;
import static io.floe.multijvm.SourceKafka.producer;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.Commands.Result;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `floe mirror`, as it is typed, against real Kafka brokers.
@Tag("full")
final class MirrorSourcesMultiJvmTest {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  /// Kafka rolls a segment whose first record is old.
  private static final long RECENT_MILLIS = System.currentTimeMillis();

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private NodeProcess startFloe(String... settings) throws InterruptedException {
    return nodes.start(
        directory.resolve("floe"),
        Stream.concat(Stream.of("floe.mirror.sync-interval=500ms"), Stream.of(settings))
            .flatMap(each -> Stream.of("--set", each))
            .toArray(String[]::new));
  }

  private Result floe(String line) throws InterruptedException {
    return Commands.floe("", (line + " -b " + nodes.bootstrap()).split(" ", -1));
  }

  private void awaitStatus(String... texts) throws Exception {
    eventually(() -> assertThat(floe("mirror status old").ok().out()).contains(texts));
  }

  private void awaitCopy(SourceKafka kafka, String topic) throws Exception {
    try (Admin here = Admin.create(SourceKafka.client(nodes.bootstrap()))) {
      eventually(() -> assertThat(here.listTopics().names().get()).contains(topic));
    }
    eventually(
        () ->
            assertThat(committed(nodes.bootstrap(), topic))
                .isEqualTo(committed(kafka.bootstrap(), topic)));
  }

  private static void send(SourceKafka kafka, String topic, int records, String... settings) {
    try (var producer = producer(kafka.bootstrap(), settings)) {
      for (int i = 0; i < records; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    topic,
                    null,
                    "key-" + i,
                    "value-" + i,
                    List.of(new RecordHeader("h", new byte[] {(byte) i}))));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 3})
  void copiesEveryKindOfTopicAndPromotesIt(int version) throws Exception {
    String jars =
        version == 4 ? Commands.jars() : Applications.jars("kafka-3").resolve("*").toString();
    try (SourceKafka kafka =
        SourceKafka.start(
            directory.resolve("kafka"),
            jars,
            1,
            "",
            "log.retention.ms=-1\nlog.cleaner.backoff.ms=200")) {
      startFloe("floe.mirror.buffer-bytes=1MiB");
      fill(kafka);
      String create =
          "mirror create old --source " + kafka.bootstrap() + " --topics .* --exclude tmp.*";
      Result dryRun = floe(create + " --dry-run").ok();
      assertThat(dryRun.out())
          .containsPattern("codecs +2 +500 +[0-9.]+ KiB")
          .contains(
              "topic codecs: preallocate=true: it has no effect",
              "would be created: 6 topics, 1 group")
          .doesNotContain("tmp", "__");
      assertThat(floe("mirror list").ok().out()).contains("no mirrors");

      floe(create).ok();
      for (String topic : List.of("codecs", "ledger", "table", "stamped", "large", "wide")) {
        awaitCopy(kafka, topic);
      }
      kafka.create("later", 1);
      kafka.admin().createPartitions(Map.of("codecs", NewPartitions.increaseTo(4))).all().get();
      eventually(
          () ->
              assertThat(committed(kafka.bootstrap(), "codecs"))
                  .anyMatch(line -> line.contains("codecs-3")));
      send(kafka, "later", 5);
      send(kafka, "codecs", 50);
      awaitCopy(kafka, "later");
      awaitCopy(kafka, "codecs");
      assertThat(floe("topic describe codecs").ok().out()).containsPattern("retention.ms\\W+-1");
      assertThat(floe("mirror verify old").ok().out()).contains("the copy equals the source");
      Result status = floe("mirror status old").ok();
      assertThat(status.out())
          .containsPattern("ledger +mirroring +1 +0 ")
          .doesNotContain("Problems");
      assertThat(Commands.floe("x", "produce", "ledger", "-b", nodes.bootstrap()).err())
          .contains("floe mirror promote");

      assertThat(floe("mirror promote old").ok().out()).contains("promoted 7 topics");
      Commands.floe("after", "produce", "ledger", "-b", nodes.bootstrap()).ok();
      assertThat(floe("consume ledger --group billing -n 2 --print offset").ok().out())
          .isEqualTo("7\tcommitted-3\n9\tafter\n");
      floe("mirror delete old").ok();
      assertThat(kafka.admin().listGroups().all().get())
          .map(each -> each.groupId())
          .containsExactly("billing");
      System.out.println(dryRun.out() + status.out());
    }
  }

  private static void fill(SourceKafka kafka) throws Exception {
    kafka.create("codecs", 2, "preallocate=true", "segment.bytes=1048576");
    kafka.create("ledger", 1);
    kafka.create(
        "table", 1, "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0.01");
    kafka.create("stamped", 1, "message.timestamp.type=LogAppendTime");
    kafka.create("large", 1, "max.message.bytes=4000000");
    kafka.create("wide", 50);
    kafka.create("tmp-1", 1);
    CODECS.forEach(codec -> send(kafka, "codecs", 100, "compression.type=" + codec));
    send(kafka, "stamped", 10);
    kafka
        .admin()
        .deleteRecords(Map.of(new TopicPartition("stamped", 0), RecordsToDelete.beforeOffset(3)))
        .all()
        .get();
    try (var producer = producer(kafka.bootstrap(), "transactional.id=t")) {
      producer.initTransactions();
      for (int i = 0; i < 4; i++) {
        producer.beginTransaction();
        for (int records = i == 0 ? 2 : 1; records > 0; records--) {
          producer
              .send(new ProducerRecord<>("ledger", (i % 2 == 0 ? "aborted-" : "committed-") + i))
              .get();
        }
        if (i % 2 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    kafka
        .admin()
        .alterConsumerGroupOffsets(
            "billing", Map.of(new TopicPartition("ledger", 0), new OffsetAndMetadata(5)))
        .all()
        .get();
    try (var producer = producer(kafka.bootstrap(), "max.request.size=4000000")) {
      producer.send(new ProducerRecord<>("large", "x".repeat(3_000_000))).get();
      for (int i = 0; i < 2_000; i++) {
        var _ = producer.send(new ProducerRecord<>("wide", i % 50, null, "y".repeat(5_000)));
      }
      send(kafka, "table", 50, "compression.type=lz4");
      send(kafka, "table", 20, "batch.size=1");
      producer.send(new ProducerRecord<>("table", "key-30", null)).get();
      send(kafka, "table", 10);
      // A record in a new segment lets Kafka clean the others, and give the tombstone its horizon.
      Thread.sleep(200);
      producer.send(new ProducerRecord<>("table", "last", "last")).get();
      eventually(() -> assertThat(committed(kafka.bootstrap(), "table")).hasSize(52));
    }
  }

  @Test
  void stopsATopicThatTheSourceTruncatesCorruptsOrRecreates() throws Exception {
    try (SourceKafka kafka = SourceKafka.start(directory.resolve("kafka"), 1, "")) {
      NodeProcess floe = startFloe();
      List<String> topics = List.of("truncated", "corrupt", "recreated", "sound");
      for (String topic : topics) {
        kafka.create(topic, 1);
        send(kafka, topic, 5);
      }
      long keptBytes = Files.size(segment(kafka, "truncated"));
      send(kafka, "truncated", 5);
      floe("mirror create old --source " + kafka.bootstrap() + " --topics .*").ok();
      for (String topic : topics) {
        awaitCopy(kafka, topic);
      }
      List<String> copy = committed(nodes.bootstrap(), "truncated");

      // Only the metadata carries the source's epochs over this.
      floe.kill();
      kafka.kill(1);
      try (FileChannel file =
          FileChannel.open(segment(kafka, "truncated"), StandardOpenOption.WRITE)) {
        file.truncate(keptBytes);
      }
      kafka.launch(1);
      kafka.awaitBrokers();
      kafka.admin().deleteTopics(List.of("recreated")).all().get();
      eventually(() -> kafka.create("recreated", 1));
      topics.forEach(topic -> send(kafka, topic, 20));
      flipLastByte(segment(kafka, "corrupt"));
      startFloe();

      awaitStatus(
          "mirror old: failed",
          "topic truncated: partition 0: the source has truncated its log to offset 5, and the copy ends at 10",
          "topic corrupt: partition 0: the source's batch at offset",
          "topic recreated: it was deleted and created again at the source");
      awaitCopy(kafka, "sound");
      assertThat(committed(nodes.bootstrap(), "truncated")).isEqualTo(copy);
      assertThat(floe("mirror verify old truncated").err())
          .contains("the copy differs: truncated-0: the record at offset 5");
      assertThat(floe("mirror promote old").err())
          .contains("nothing is promoted: topic corrupt has failed");
      assertThat(floe("mirror resume old truncated").err()).contains("has diverged");
      assertThat(floe("doctor").out()).contains("has stopped copying topic corrupt and 2 more");

      flipLastByte(segment(kafka, "corrupt"));
      floe("mirror resume old corrupt").ok();
      awaitCopy(kafka, "corrupt");

      kafka.kill(1);
      assertThat(floe("mirror promote old sound --timeout 1").err())
          .contains("nothing is promoted: no node answers");
      Result report = floe("mirror failover old");
      assertThat(report.exitCode()).isOne();
      assertThat(report.out()).containsPattern("sound +mirroring +1 +0 .* ago");
      assertThat(floe("mirror failover old --accept-loss").ok().out())
          .contains("failed over 4 topics");
    }
  }

  @Test
  void takesOldFormatsAThinnedOutLogAndTheBacklogOfAQueue() throws Exception {
    String queues =
        """
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        share.coordinator.state.topic.num.partitions=1
        """;
    try (SourceKafka kafka = SourceKafka.start(directory.resolve("kafka"), 1, queues)) {
      startFloe();
      for (String topic : List.of("aged", "tail", "rebuilt")) {
        kafka.create(topic, 1, "cleanup.policy=compact");
      }
      kafka.create("jobs", 1);
      kafka.kill(1);
      List<MemoryRecords> old = new ArrayList<>();
      for (int magic : List.of(0, 1)) {
        for (String codec : CODECS.subList(0, 4)) {
          old.add(batch(magic, codec, 5L * old.size(), -1));
        }
      }
      rewrite(kafka, "aged", old);
      rewrite(kafka, "tail", List.of(batch(2, "none", 0, 0)));
      Files.createFile(segment(kafka, "tail").resolveSibling("%020d.log".formatted(5)));
      rewrite(kafka, "rebuilt", List.of(batch(2, "none", 0, 0)));
      kafka.launch(1);
      kafka.awaitBrokers();
      send(kafka, "rebuilt", 2);
      send(kafka, "jobs", 10);
      eventually(
          () ->
              kafka
                  .admin()
                  .alterShareGroupOffsets("workers", Map.of(new TopicPartition("jobs", 0), 4L))
                  .all()
                  .get());
      floe("mirror create old --source " + kafka.bootstrap() + " --topics .*").ok();
      awaitCopy(kafka, "rebuilt");
      awaitStatus("floe mirror verify old tail");
      assertThat(floe("mirror verify old tail").ok().out()).contains("2 records");
      floe("mirror promote old tail").ok();

      // A new replica after a compaction has the keys of the second epoch only in the third.
      floe("mirror pause old").ok();
      kafka.kill(1);
      int copiedEpoch = -1;
      for (RecordBatch batch :
          MemoryRecords.readableRecords(
                  ByteBuffer.wrap(Files.readAllBytes(segment(kafka, "rebuilt"))))
              .batches()) {
        copiedEpoch = batch.partitionLeaderEpoch();
      }
      assertThat(copiedEpoch).isPositive();
      rewrite(
          kafka, "rebuilt", List.of(batch(2, "none", 0, 0), batch(2, "none", 4, copiedEpoch + 1)));
      kafka.launch(1);
      kafka.awaitBrokers();
      floe("mirror resume old").ok();
      awaitStatus("floe mirror verify old rebuilt");
      assertThat(floe("mirror promote old").err()).contains("floe mirror verify old rebuilt");

      assertThat(floe("consume aged --from-beginning -n 16").ok().out()).hasLineCount(16);
      assertThat(floe("mirror verify old").ok().out()).contains("30 records");
      assertThat(floe("mirror promote old").ok().out()).contains("promoted 3 topics");
      assertThat(floe("consume jobs --share-group workers -n 1 --print offset").ok().out())
          .isEqualTo("4\tvalue-4\n");
    }
  }

  /// Two records with the keys of [#send], at `offset` and after it.
  private static MemoryRecords batch(int magic, String codec, long offset, int epoch) {
    SimpleRecord[] records =
        IntStream.range(0, 2)
            .mapToObj(
                i ->
                    new SimpleRecord(
                        RECENT_MILLIS,
                        ("key-" + i).getBytes(StandardCharsets.UTF_8),
                        new byte[] {'v'}))
            .toArray(SimpleRecord[]::new);
    return MemoryRecords.withRecords(
        (byte) magic,
        offset,
        Compression.of(codec).build(),
        TimestampType.CREATE_TIME,
        -1,
        (short) -1,
        -1,
        epoch,
        false,
        records);
  }

  /// Replaces a stopped broker's log. Kafka rebuilds its indexes and epochs from the batches.
  private static void rewrite(SourceKafka kafka, String topic, List<MemoryRecords> batches)
      throws IOException {
    Path segment = segment(kafka, topic);
    try (Stream<Path> files = Files.list(segment.getParent())) {
      for (Path file : files.filter(each -> !each.endsWith("partition.metadata")).toList()) {
        Files.delete(file);
      }
    }
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (MemoryRecords batch : batches) {
        batch.writeFullyTo(file);
      }
    }
  }

  private static Path segment(SourceKafka kafka, String topic) {
    return kafka.data(1).resolve(topic + "-0/00000000000000000000.log");
  }

  private static void flipLastByte(Path segment) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(file.length() - 1);
      int last = file.read();
      file.seek(file.length() - 1);
      file.write(last ^ 1);
    }
  }

  @Test
  void needsOnlyReadRightsOverTlsAndSaslAndNamesWhatIsWrong() throws Exception {
    String secured = "127.0.0.1:" + FreePorts.next();
    Path profiles = Files.createDirectory(directory.resolve("profiles"));
    Path keys = keyStore("broker");
    String settings =
        """
        inter.broker.listener.name=PLAINTEXT
        ssl.keystore.location=%s
        ssl.keystore.password=changeit
        sasl.enabled.mechanisms=PLAIN
        listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_mirror="s3cret-word";
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        """
            .formatted(keys);
    String profile =
        """
        bootstrap.servers=%s
        security.protocol=SASL_SSL
        ssl.truststore.location=%s
        ssl.truststore.password=changeit
        sasl.mechanism=PLAIN
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="mirror" password="%s";
        """;
    Files.writeString(
        profiles.resolve("good.properties"), profile.formatted(secured, keys, "s3cret-word"));
    Files.writeString(
        profiles.resolve("password.properties"), profile.formatted(secured, keys, "s3cret-typo"));
    Files.writeString(
        profiles.resolve("trust.properties"),
        profile.formatted(secured, keyStore("other"), "s3cret-word"));
    try (SourceKafka kafka =
        SourceKafka.start(
            directory.resolve("kafka"), Commands.jars(), 1, ",SASL_SSL://" + secured, settings)) {
      NodeProcess floe = startFloe("floe.mirror.profiles-dir=" + profiles);
      kafka.create("orders", 1);
      send(kafka, "orders", 5);
      kafka
          .admin()
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(2)))
          .all()
          .get();
      String create = "mirror create old --topics orders --acls --source " + secured;
      String good = create + " --source-profile good";
      assertThat(floe(create).err()).contains("it uses TLS", "--source-profile NAME");
      assertThat(floe(create + " --source-profile none").err())
          .contains("none.properties: there is no such file");
      assertThat(floe(create + " --source-profile trust").err()).contains("ssl.truststore");
      assertThat(floe(create + " --source-profile password").err())
          .contains("the login was refused")
          .doesNotContain("s3cret");
      assertThat(floe(good.replace(secured, kafka.bootstrap())).err())
          .contains("must set bootstrap.servers");

      allow(kafka, "mirror", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
      eventually(
          () -> assertThat(floe(good + " --dry-run").err()).contains("needs Read on topic orders"));
      allow(kafka, "mirror", AclOperation.READ, ResourceType.TOPIC, "orders");
      eventually(
          () -> assertThat(floe(good).err()).contains("topic orders", "needs DescribeConfigs"));
      allow(kafka, "mirror", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "orders");
      eventually(() -> assertThat(floe(good).err()).contains("needs Describe on the cluster"));
      allow(kafka, "mirror", AclOperation.DESCRIBE, ResourceType.GROUP, "*");
      AclBinding ofApp = allow(kafka, "app", AclOperation.WRITE, ResourceType.TOPIC, "orders");
      allow(kafka, "mirror", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
      eventually(() -> floe(good).ok());

      awaitCopy(kafka, "orders");
      floe("mirror verify old").ok();
      assertThat(floe("acl list").ok().out()).contains("User:app").doesNotContain("kafka-cluster");
      awaitStatus("Not copied:", "ACL ALLOW User:mirror DESCRIBE on CLUSTER");
      kafka.admin().deleteAcls(List.of(ofApp.toFilter())).all().get();
      eventually(() -> assertThat(floe("acl list").ok().out()).doesNotContain("User:app"));
      floe("mirror promote old").ok();
      assertThat(floe("group describe billing").ok().out()).containsPattern("orders +0 +2 ");

      floe.terminate(Nodes.STOP_LIMIT);
      assertThat(floe.log()).content().doesNotContain("s3cret", "changeit");
      try (Stream<Path> files = Files.walk(directory.resolve("floe"))) {
        assertThat(files.filter(Files::isRegularFile))
            .allSatisfy(
                file ->
                    assertThat(
                            new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
                                .contains("s3cret"))
                        .as("%s", file)
                        .isFalse());
      }
    }
  }

  private Path keyStore(String name) throws InterruptedException {
    Path file = directory.resolve(name + ".p12");
    String line =
        "%s -genkeypair -keyalg EC -dname CN=%s -ext SAN=ip:127.0.0.1 -storepass changeit -keystore %s"
            .formatted(Path.of(System.getProperty("java.home"), "bin/keytool"), name, file);
    Commands.run("", List.of(line.split(" ", -1))).ok();
    return file;
  }

  private static AclBinding allow(
      SourceKafka kafka, String user, AclOperation operation, ResourceType type, String name)
      throws Exception {
    AclBinding acl =
        new AclBinding(
            new ResourcePattern(type, name, PatternType.LITERAL),
            new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    kafka.admin().createAcls(List.of(acl)).all().get();
    return acl;
  }
}
