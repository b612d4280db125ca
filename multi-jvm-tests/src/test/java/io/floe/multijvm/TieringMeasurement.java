package io.floe.multijvm;

import static io.floe.multijvm.ClusterRecoveryMultiJvmTest.eventually;

import io.floe.actors.node.FreePorts;
import io.floe.adminclient.ClusterConnection;
import io.floe.model.FileTrees;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionTiers;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.net.LoopVolume;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Measures tiered storage on one node, against SeaweedFS with 30 ms added to each request. It is
/// no test, and runs only when it is named: see `docs/evidence/tiered-storage.md`.
final class TieringMeasurement {
  private static final int RECORD_BYTES = 1_024;
  private static final int GIBIBYTE_RECORDS = 1 << 20;
  private static final int ROUNDS = 3;
  private static final long SECOND = 1_000_000_000L;
  private static final Map<String, String> EVICTED =
      Map.of("remote.storage.enable", "true", "local.retention.bytes", "0");

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final Random random = new Random(1);
  private final int httpPort = FreePorts.next();
  private TestCluster cluster;

  private void start(ProxiedBucket bucket, String interval, ClusterOptions options)
      throws Exception {
    cluster =
        fixture.onLoopback(
            bucket
                .configure(options)
                .with("floe.tiering.interval", interval)
                .with("floe.http.listen", "127.0.0.1:" + httpPort)
                // The nodes of tests otherwise run without the optimizing compiler.
                .withJavaOptions("-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
    cluster.form(1);
    eventually("the first restore point", () -> metadata().tiering().committedPoint() > 0);
    bucket.proxy().delayEach(30);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void readsAndUploads() throws Exception {
    try (ProxiedBucket bucket = ProxiedBucket.start(fixture.directory())) {
      start(bucket, "20s", ClusterOptions.of(1));
      fillLocal();
      int requestsBefore = bucket.proxy().requests();
      fillRemote();
      read("remote", 0, GIBIBYTE_RECORDS, () -> true);
      result(
          "requests to upload 1.125 GiB and read 1 GiB, with the restore points meanwhile: %d",
          bucket.proxy().requests() - requestsBefore);
      read("local", 0, GIBIBYTE_RECORDS, () -> true);
      for (int round = 0; round < ROUNDS; round++) {
        double local = mebibytesPerSecond("local");
        double remote = mebibytesPerSecond("remote");
        result(
            "one consumer: local %.0f MiB/s, evicted %.0f MiB/s, ratio %.2f",
            local, remote, remote / local);
      }
      measureMemory();
    }
  }

  /// The node has two volumes like those of `floe bench server --rented`, which needs root.
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void producerWithAJournalVolume() throws Exception {
    Path directory = fixture.directory();
    try (ProxiedBucket bucket = ProxiedBucket.start(directory);
        LoopVolume data = LoopVolume.create(directory, 8L << 30);
        LoopVolume journal = LoopVolume.create(directory, 2L << 30)) {
      Files.createSymbolicLink(
          directory.resolve("node-1"), Files.createDirectory(data.directory().resolve("data")));
      String journalDir = journal.directory().toString();
      start(bucket, "20s", ClusterOptions.of(1).with("floe.store.journal-dir", journalDir));
      try (TestCluster _ = cluster) {
        fillLocal();
        fillRemote();
        for (LoopVolume volume : List.of(data, journal)) {
          volume.writeThrough(256L << 20);
          volume.cap(125_000_000);
        }
        measureProducers();
      }
    }
  }

  private void fillLocal() {
    create("local", 1, Map.of());
    fill("local", GIBIBYTE_RECORDS + GIBIBYTE_RECORDS / 8);
  }

  private void fillRemote() throws Exception {
    create("remote", 1, EVICTED);
    fill("remote", GIBIBYTE_RECORDS + GIBIBYTE_RECORDS / 8);
    eventually(
        "the eviction",
        () ->
            PartitionTiers.of(metadata().topic("remote").partition(0)).localStartOffset()
                >= GIBIBYTE_RECORDS);
  }

  private double mebibytesPerSecond(String topic) {
    long began = System.nanoTime();
    read(topic, 0, GIBIBYTE_RECORDS, () -> true);
    return 1024.0 * SECOND / (System.nanoTime() - began);
  }

  /// Ten readers take 5 MiB/s each, so that the two cores are not saturated in either case.
  private void measureProducers() throws Exception {
    create("plain", 1, Map.of());
    create("tiered", 1, EVICTED);
    var _ = p99Millis("plain", "local");
    var _ = p99Millis("plain", "remote");
    for (int round = 0; round < ROUNDS; round++) {
      double alone = p99Millis("plain", null);
      double without = p99Millis("plain", "local");
      double with = p99Millis("tiered", "remote");
      result(
          "producer p99: alone %.1f ms, with local readers %.1f ms, with uploads and remote readers %.1f ms, ratios %.2f and %.2f",
          alone, without, with, with / alone, with / without);
      long point = metadata().tiering().begunPoint();
      eventually("the last upload", () -> metadata().tiering().committedPoint() > point);
    }
  }

  /// Of 5,000 records a second, for 22 s, which include a restore point.
  private double p99Millis(String topic, String readTopic) throws Exception {
    long[] latencies = new long[110_000];
    try (Readers _ = new Readers(readTopic, readTopic == null ? 0 : 10, 5_000);
        KafkaProducer<byte[], byte[]> producer = producer()) {
      long began = System.nanoTime() + 2 * SECOND;
      for (int i = 0; i < latencies.length; i++) {
        int index = i;
        long due = began + i * (SECOND / 5_000);
        LockSupport.parkNanos(due - System.nanoTime());
        var _ =
            producer.send(
                new ProducerRecord<>(topic, value()),
                (_, _) -> latencies[index] = System.nanoTime() - due);
      }
    }
    Arrays.sort(latencies);
    return latencies[latencies.length * 99 / 100] / 1e6;
  }

  private void measureMemory() throws Exception {
    double cacheMax = 0;
    double directMax = 0;
    double directBefore = directBytes();
    try (Readers readers = new Readers("remote", 100, 1_000)) {
      for (int second = 0; second < 30; second++) {
        Thread.sleep(1_000);
        cacheMax = Math.max(cacheMax, metric("floe_tiering_cache_bytes"));
        directMax = Math.max(directMax, directBytes());
      }
      result(
          "100 readers took %d MiB: cache at most %.0f MiB; the node's direct memory %.0f MiB before, at most %.0f MiB",
          readers.records.get() >> 10,
          cacheMax / (1 << 20),
          directBefore / (1 << 20),
          directMax / (1 << 20));
    }
  }

  private double directBytes() throws IOException {
    return metric("jvm_buffer_pool_used_bytes{pool=\"direct\"}");
  }

  private double metric(String series) throws IOException {
    return HttpProbe.get("127.0.0.1:" + httpPort + "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void restore() throws Exception {
    try (ProxiedBucket bucket = ProxiedBucket.start(fixture.directory())) {
      start(bucket, "30s", ClusterOptions.of(1));
      create("wide", 1_000, EVICTED);
      writeToEach("wide", 1_000);
      long point = metadata().tiering().begunPoint();
      eventually(
          "a complete point",
          () ->
              metadata().tiering().committedPoint() > point
                  && metadata().tiering().newest().behind() == 0);
      cluster.kill(1);
      FileTrees.delete(cluster.dataDir(1));

      long began = System.nanoTime();
      bucket.floe("cluster", "restore", "-d", cluster.dataDir(1).toString(), "--accept-loss").ok();
      long restored = System.nanoTime();
      cluster.form(1);
      writeToEach("wide", 1_000);
      result(
          "1,000 partitions: the command took %.1f s, and each had a new record after %.1f s",
          (double) (restored - began) / SECOND, (double) (System.nanoTime() - began) / SECOND);
    }
  }

  /// Consumers at evenly spread offsets, until they are closed.
  private final class Readers implements AutoCloseable {
    final AtomicLong records = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isClosed;

    Readers(String topic, int count, int recordsPerSecond) {
      for (int i = 0; i < count; i++) {
        long from = (long) i * (GIBIBYTE_RECORDS - 30 * recordsPerSecond) / count;
        long began = System.nanoTime();
        long[] taken = {0};
        BooleanSupplier pace =
            () -> {
              records.incrementAndGet();
              if (++taken[0] % 100 == 0) {
                LockSupport.parkNanos(
                    began + taken[0] * SECOND / recordsPerSecond - System.nanoTime());
              }
              return !isClosed;
            };
        threads.add(Thread.ofPlatform().start(() -> read(topic, from, GIBIBYTE_RECORDS, pace)));
      }
    }

    @Override
    public void close() {
      isClosed = true;
      Waits.eventually(() -> threads.stream().noneMatch(Thread::isAlive));
    }
  }

  /// @param goesOn asked after each record
  private void read(String topic, long from, long to, BooleanSupplier goesOn) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            cluster.endpoint().settings(),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, from);
      while (consumer.position(partition) < to) {
        for (var _ : consumer.poll(Duration.ofMillis(100))) {
          if (!goesOn.getAsBoolean()) {
            return;
          }
        }
      }
    }
  }

  private KafkaProducer<byte[], byte[]> producer() {
    return new KafkaProducer<>(
        cluster.endpoint().settings(), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private byte[] value() {
    byte[] value = new byte[RECORD_BYTES];
    random.nextBytes(value);
    return value;
  }

  private void fill(String topic, int records) {
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      for (int i = 0; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, value()));
      }
    }
  }

  private void writeToEach(String topic, int partitions) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      for (Future<?> sent :
          IntStream.range(0, partitions)
              .mapToObj(index -> producer.send(new ProducerRecord<>(topic, index, null, value())))
              .toList()) {
        sent.get();
      }
    }
  }

  private void create(String topic, int partitions, Map<String, String> configs) {
    try (ClusterConnection connection = cluster.connect(1)) {
      connection.topics().create(topic, partitions, 1, configs);
    }
  }

  private MetadataState metadata() throws Exception {
    return Tool.retry(cluster, 1, Duration.ofMinutes(1), StoredSegments::metadata);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void result(String format, Object... values) {
    System.out.println("RESULT " + String.format(Locale.ROOT, format, values));
  }
}
