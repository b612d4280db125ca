package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.QueueWorkload.DEAD_LETTERS;
import static io.floe.multijvm.workload.QueueWorkload.GROUP;
import static io.floe.multijvm.workload.QueueWorkload.PARTITIONS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.QueueCheck;
import io.floe.multijvm.check.QueueCheck.DeadLetter;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.QueueWorkload.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The clients of a [QueueWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class QueueClients implements Workload.Running {

  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Variant variant;
  private final TestCluster cluster;
  private final Endpoint bootstrap;
  private final History history;
  private final QueueWorker.Shared shared;
  private final List<KeyedWriter> writers = new ArrayList<>();
  private final List<QueueWorker> workers = new ArrayList<>();

  /// Creates the topics, configures the group and starts the clients.
  QueueClients(QueueWorkload workload, TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.history = history;
    variant = workload.variant();
    bootstrap = cluster.endpoint();
    LogClients.create(bootstrap, workload.topic());
    LogClients.create(
        bootstrap,
        new LogWorkload.Topic(
            DEAD_LETTERS, 1, Map.of("errors.deadletterqueue.group.enable", "true")));
    configureGroup(workload.groupConfigs());
    if (variant == Variant.COMPACTED) {
      UniqueJobs.write(bootstrap, history);
    }

    Random seeds = new Random(seed);
    Path directory = Files.createDirectories(cluster.directory().resolve("workers"));
    shared = new QueueWorker.Shared(bootstrap, history, directory);
    for (int number = 1; number <= workload.workers(); number++) {
      workers.add(new QueueWorker(number, shared, seeds.nextLong()));
    }
    var keys =
        new KeyedWriter.Shared(
            bootstrap, history, PARTITIONS, workload.pauseMillis(), new AtomicLong());
    writers.add(new KeyedWriter("none", false, keys, seeds.nextLong()));
    writers.add(new KeyedWriter("gzip", false, keys, seeds.nextLong()));
    if (variant == Variant.TRANSACTIONAL) {
      writers.add(new KeyedWriter("none", true, keys, seeds.nextLong()));
      writers.add(new KeyedWriter("lz4", true, keys, seeds.nextLong()));
    }
  }

  private void configureGroup(Map<String, String> configs)
      throws IOException, InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    configs.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
    try (Admin admin = Admin.create(bootstrap.settings())) {
      admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();
    } catch (ExecutionException e) {
      throw new IOException("cannot configure the group: " + e.getCause(), e);
    }
  }

  /// Confirmed accepts.
  @Override
  public long acknowledged() {
    return shared.accepted().get();
  }

  @Override
  public List<Finding> finish() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    writers.forEach(KeyedWriter::stop);
    workers.forEach(QueueWorker::calm);
    for (KeyedWriter writer : writers) {
      findings.addAll(writer.awaitEnd(END_LIMIT));
    }
    findings.addAll(awaitEmptyQueue());
    workers.forEach(QueueWorker::stop);
    for (QueueWorker worker : workers) {
      findings.addAll(worker.awaitEnd(END_LIMIT));
    }
    findings.addAll(notExercised(readDeadLetters()));
    return findings;
  }

  private List<Finding> awaitEmptyQueue() throws InterruptedException {
    long endNanos = System.nanoTime() + END_LIMIT.toNanos();
    try (Admin admin = Admin.create(bootstrap.settings())) {
      for (String left = unfinished(admin); !left.isEmpty(); left = unfinished(admin)) {
        if (System.nanoTime() - endNanos > 0) {
          String late = " " + END_LIMIT.toSeconds() + " s after the last record";
          return List.of(new Finding("group behind", GROUP, left + late));
        }
        Thread.sleep(POLL);
      }
    }
    return List.of();
  }

  /// The partitions whose start offset is not their end; empty for none.
  private static String unfinished(Admin admin) throws InterruptedException {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    PARTITIONS.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
    try {
      var ends = admin.listOffsets(latest).all().get();
      Map<TopicPartition, SharePartitionOffsetInfo> starts =
          admin
              .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
              .partitionsToOffsetInfo(GROUP)
              .get();
      List<String> left = new ArrayList<>();
      ends.forEach(
          (partition, end) -> {
            SharePartitionOffsetInfo start = starts.get(partition);
            if (start == null || start.startOffset() != end.offset()) {
              left.add(partition + " is at " + start + " of " + end.offset());
            }
          });
      return String.join(", ", left);
    } catch (ExecutionException e) {
      return String.valueOf(e.getCause());
    }
  }

  private List<DeadLetter> readDeadLetters() throws IOException {
    TopicPartition partition = new TopicPartition(DEAD_LETTERS, 0);
    List<DeadLetter> letters = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            bootstrap.settings(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long endOffset =
          Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
      long endNanos = System.nanoTime() + END_LIMIT.toNanos();
      while (consumer.position(partition) < endOffset) {
        if (System.nanoTime() - endNanos > 0) {
          throw new IOException("cannot read " + partition + " in " + END_LIMIT);
        }
        consumer.poll(POLL).forEach(record -> letters.add(recordDeadLetter(record)));
      }
    }
    return letters;
  }

  private DeadLetter recordDeadLetter(ConsumerRecord<byte[], byte[]> record) {
    DeadLetter letter =
        new DeadLetter(
            Long.parseLong(header(record, "__dlq.errors.offset")),
            header(record, KeyedProducer.ID_HEADER),
            Integer.parseInt(header(record, "__dlq.errors.delivery.count")));
    String source =
        header(record, "__dlq.errors.topic") + "-" + header(record, "__dlq.errors.partition");
    history.ok(history.invoke("final", 0, QueueCheck.DEAD_LETTER, source, ""), letter.toString());
    return letter;
  }

  private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
    Header header = record.headers().lastHeader(name);
    return header == null ? "" : new String(header.value(), UTF_8);
  }

  /// A run that lacks a case proves nothing about it.
  private List<Finding> notExercised(List<DeadLetter> letters)
      throws IOException, InterruptedException {
    List<String> missing = new ArrayList<>();
    if (shared.crashes().get() == 0) {
      missing.add("no worker was killed");
    }
    if (shared.takeovers().get() == 0) {
      missing.add("no stalled worker lost a record to another");
    }
    if (letters.stream().noneMatch(each -> each.deliveries() < QueueWorkload.DELIVERIES_MAX)) {
      missing.add("no rejected record was dead-lettered");
    }
    if (letters.stream().noneMatch(each -> each.deliveries() >= QueueWorkload.DELIVERIES_MAX)) {
      missing.add("no record ran out of deliveries");
    }
    if (variant == Variant.TRANSACTIONAL && writers.stream().allMatch(w -> w.aborted() == 0)) {
      missing.add("no transaction was aborted");
    }
    if (variant == Variant.COMPACTED
        && !CompactionClients.isRewritten(cluster, QueueWorkload.TOPIC)) {
      missing.add("no rewrite was committed");
    }
    return missing.stream().map(what -> new Finding("not exercised", GROUP, what)).toList();
  }
}
