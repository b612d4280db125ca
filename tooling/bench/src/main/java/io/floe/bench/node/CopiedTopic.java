package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A topic of the source that a running copier follows. The target's end offsets show its progress.
///
/// Thread-safety: none.
final class CopiedTopic implements AutoCloseable {
  static final int PARTITIONS = 8;

  private static final int VALUE_BYTES = 1 << 10;
  private static final int SAMPLE_EVERY = 101;
  private static final int POLL_MILLIS = 20;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final List<TopicPartition> partitions;
  private final boolean keepsOffsets;
  private final Admin source;
  private final Admin target;
  private final KafkaProducer<byte[], byte[]> transactional;
  private final KafkaProducer<byte[], byte[]> plain;
  private final byte[][] values = values();

  /// The markers of each partition, which have no offset at a target that renumbers.
  private long markers;

  private long sent;

  record Lag(double recordsPerSecond, double p99Millis) {}

  private record Sample(long targetOffset, long ackedNanos) {}

  CopiedTopic(String name, Server from, Server to, boolean keepsOffsets)
      throws InterruptedException, ExecutionException {
    this.keepsOffsets = keepsOffsets;
    partitions =
        IntStream.range(0, PARTITIONS).mapToObj(index -> new TopicPartition(name, index)).toList();
    source = Admin.create(Map.of("bootstrap.servers", from.bootstrap()));
    target = Admin.create(Map.of("bootstrap.servers", to.bootstrap()));
    source.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
    transactional =
        producer(from, Map.of("transactional.id", name, "transaction.timeout.ms", 600_000));
    transactional.initTransactions();
    plain = producer(from, Map.of());
  }

  static KafkaProducer<byte[], byte[]> producer(Server server, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            server.bootstrap(),
            "compression.type",
            "lz4",
            "batch.size",
            256 << 10,
            "linger.ms",
            10));
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /// JSON with random numbers, which lz4 shrinks to less than half.
  private static byte[][] values() {
    Random random = new Random(1);
    byte[][] values = new byte[4_099][];
    Arrays.setAll(
        values,
        _ -> {
          StringBuilder text = new StringBuilder();
          while (text.length() < VALUE_BYTES) {
            text.append(
                "{\"order\":%s,\"customer\":\"c-%s\",\"cents\":%s},"
                    .formatted(
                        random.nextInt(1 << 30), random.nextInt(1 << 20), random.nextInt(100_000)));
          }
          return text.substring(0, VALUE_BYTES).getBytes(StandardCharsets.US_ASCII);
        });
    return values;
  }

  private ProducerRecord<byte[], byte[]> next() {
    TopicPartition partition = partitions.get((int) (sent % PARTITIONS));
    return new ProducerRecord<>(
        partition.topic(), partition.partition(), null, values[(int) (sent++ % values.length)]);
  }

  /// Writes records in an open transaction, so that the copier later gets them all at once.
  ///
  /// @param records a multiple of [#PARTITIONS]
  void hideBacklog(int records) throws InterruptedException, ExecutionException {
    if (sent == 0) {
      // The copier has started when a first backlog has arrived.
      write(PARTITIONS);
      var _ = revealBacklog();
    }
    write(records);
  }

  private void write(int records) {
    transactional.beginTransaction();
    for (int i = 0; i < records; i++) {
      var _ = transactional.send(next());
    }
    transactional.flush();
  }

  /// Returns the seconds until the target has it.
  double revealBacklog() throws InterruptedException, ExecutionException {
    long began = System.nanoTime();
    transactional.commitTransaction();
    markers++;
    long end = sent / PARTITIONS + (keepsOffsets ? markers : 0);
    while (targetEnds().values().stream().mapToLong(Long::longValue).min().orElse(0) < end) {
      pause(began);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  /// Writes at a rate. A record's lag runs from the source's acknowledgement until the target's end
  /// is seen beyond it.
  Lag lagAt(double recordsPerSecond, Duration duration)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, Queue<Sample>> samples = new HashMap<>();
    partitions.forEach(partition -> samples.put(partition, new ConcurrentLinkedQueue<>()));
    CompletableFuture<Double> written =
        CompletableFuture.supplyAsync(
            () -> writeAt(recordsPerSecond, duration, samples),
            task -> Thread.ofPlatform().daemon().start(task));
    List<Long> lags = new ArrayList<>();
    long began = System.nanoTime();
    while (!written.isDone() || samples.values().stream().anyMatch(queue -> !queue.isEmpty())) {
      Map<TopicPartition, Long> ends = targetEnds();
      long now = System.nanoTime();
      samples.forEach(
          (partition, queue) -> {
            while (!queue.isEmpty()
                && queue.element().targetOffset() < ends.getOrDefault(partition, 0L)) {
              lags.add(now - queue.remove().ackedNanos());
            }
          });
      pause(began);
    }
    Collections.sort(lags);
    return new Lag(written.get(), lags.get(lags.size() * 99 / 100) / 1e6);
  }

  private double writeAt(
      double recordsPerSecond, Duration duration, Map<TopicPartition, Queue<Sample>> samples) {
    long shift = keepsOffsets ? 0 : markers;
    long began = System.nanoTime();
    long count = 0;
    while (System.nanoTime() - began < duration.toNanos() || count % PARTITIONS != 0) {
      if (count > (System.nanoTime() - began) / 1e9 * recordsPerSecond) {
        LockSupport.parkNanos(1_000_000);
      } else if (count++ % SAMPLE_EVERY != 0) {
        var _ = plain.send(next());
      } else {
        var _ =
            plain.send(
                next(),
                (at, _) ->
                    Objects.requireNonNull(samples.get(partitions.get(at.partition())))
                        .add(new Sample(at.offset() - shift, System.nanoTime())));
      }
    }
    plain.flush();
    return count / ((System.nanoTime() - began) / 1e9);
  }

  /// Deletes what is copied, so that rounds start alike. A mirror follows the source's log start.
  void clear() throws InterruptedException, ExecutionException {
    long end = sent / PARTITIONS + (keepsOffsets ? markers : 0);
    for (long began = System.nanoTime();
        targetEnds().values().stream().anyMatch(each -> each < end); ) {
      pause(began);
    }
    Map<TopicPartition, RecordsToDelete> all =
        partitions.stream()
            .collect(Collectors.toMap(each -> each, _ -> RecordsToDelete.beforeOffset(-1)));
    source.deleteRecords(all).all().get();
    if (!keepsOffsets) {
      target.deleteRecords(all).all().get();
    }
  }

  /// Empty until the topic exists there.
  private Map<TopicPartition, Long> targetEnds() throws InterruptedException, ExecutionException {
    Map<TopicPartition, Long> ends = new HashMap<>();
    if (markers > 1 || target.listTopics().names().get().contains(partitions.getFirst().topic())) {
      target
          .listOffsets(
              partitions.stream().collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest())))
          .all()
          .get()
          .forEach((partition, end) -> ends.put(partition, end.offset()));
    }
    return ends;
  }

  private void pause(long beganNanos) throws InterruptedException {
    if (System.nanoTime() - beganNanos > LIMIT.toNanos()) {
      throw new BenchException(
          "topic " + partitions.getFirst().topic() + " was not copied in " + LIMIT);
    }
    Thread.sleep(POLL_MILLIS);
  }

  @Override
  public void close() {
    transactional.close(Duration.ZERO);
    plain.close(Duration.ZERO);
    source.close();
    target.close();
  }
}
