package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.TopicSegments.Segment;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.fault.Fault;
import io.floe.multijvm.fault.Faults;
import io.floe.multijvm.fault.Proof;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What acknowledgements do while the data plane, or a follower, is away.
@Tag("full")
final class DataPathFaultsMultiJvmTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /// Something else may hold the machine up for a second now and then: the median counts.
  private static final int PAUSES = 3;

  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// The data plane is UDP (Aeron), the rest is TCP.
  @Test
  void nothingIsAcknowledgedWhileTheDataPortIsDroppedAndAllIsRightAfterwards() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    create(cluster);
    try (Sender sender = new Sender(cluster, 5)) {
      sender.awaitAcknowledged(100);
      Fault cut = new Faults(cluster).withoutData(new TreeSet<>(cluster.ids()));
      cut.inject();
      Thread.sleep(500); // What was on its way.
      long before = sender.acknowledged();
      Thread.sleep(6_000);
      long during = sender.acknowledged() - before;
      Proof proof = cut.end();
      assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
      assertThat(during).as("acknowledged with one disk").isZero();
      long healedNanos = System.nanoTime();
      sender.awaitAcknowledged(100);
      System.out.printf(
          "RESULT data port dropped: 0 of %d records acknowledged in 6 s, 100 more %d ms after it"
              + " was back; %s%n",
          sender.sent(), (System.nanoTime() - healedNanos) / 1_000_000, proof.evidence());
      sender.requireAllDelivered(cluster);
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Record data never goes through the metadata group.
  @Test
  void acknowledgementsGoOnWithoutAMetadataQuorum() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    cluster.form(3);
    create(cluster);
    try (Sender sender = new Sender(cluster, 5)) {
      sender.awaitAcknowledged(200);
      Fault cut = new Faults(cluster).withoutControl();
      sender.forgetGaps();
      cut.inject();
      long before = sender.acknowledged();
      Thread.sleep(6_000);
      long during = sender.acknowledged() - before;
      long worstMillis = sender.worstGapMillis();
      Proof proof = cut.end();
      assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
      System.out.printf(
          "RESULT no metadata quorum for 6 s: %d records acknowledged, longest time without one %d"
              + " ms; %s%n",
          during, worstMillis, proof.evidence());
      assertThat(during).isGreaterThan(200);
      sender.awaitAcknowledged(100);
      sender.requireAllDelivered(cluster);
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Two of three disks are enough: whoever stops holds nobody up.
  @Test
  void aStoppedFollowerStallsNoAcknowledgementForASecond() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    create(cluster);
    try (Sender sender = new Sender(cluster, 5)) {
      sender.awaitAcknowledged(200);
      int writer = writer(cluster);
      int leader = new Faults(cluster).leader();
      // Not the one that leads the metadata, where there is a choice: that is another fault.
      int follower =
          cluster.ids().stream()
              .filter(id -> id != writer)
              .sorted((a, b) -> Boolean.compare(a == leader, b == leader))
              .findFirst()
              .orElseThrow();
      List<Long> stalledMillis = new ArrayList<>();
      for (int i = 0; i < PAUSES; i++) {
        sender.forgetGaps();
        cluster.pause(follower);
        Thread.sleep(8_000);
        stalledMillis.add(sender.worstGapMillis());
        assertThat(cluster.processState(follower)).isEqualTo('T');
        cluster.resume(follower);
        sender.awaitAcknowledged(200);
      }
      long medianMillis = stalledMillis.stream().sorted().toList().get(PAUSES / 2);
      System.out.println(
          "RESULT SIGSTOP of a follower for 8 s, "
              + PAUSES
              + " times: longest time without an acknowledgement, ms: "
              + stalledMillis
              + ", median "
              + medianMillis);
      assertThat(medianMillis).as("median of %s", stalledMillis).isLessThan(1_000);
      sender.requireAllDelivered(cluster);
    }
    assertThat(cluster.deaths()).isNull();
  }

  private static String bootstrap(TestCluster cluster) {
    return cluster.ids().stream().map(cluster::kafka).collect(Collectors.joining(","));
  }

  private static void create(TestCluster cluster) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap(cluster)))) {
      for (int attempt = 0; ; attempt++) {
        try {
          admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 3))).all().get();
          return;
        } catch (ExecutionException e) {
          // Right after a start not every node has registered.
          if (attempt == 20) {
            throw e;
          }
          Thread.sleep(500);
        }
      }
    }
  }

  private static int writer(TestCluster cluster) throws Exception {
    List<Segment> segments =
        Tool.retry(cluster, 1, LIMIT, log -> log.segments().list(PARTITION.topic()).segments());
    return segments.getLast().writer().value();
  }

  /// An idempotent producer that sends numbers.
  private static final class Sender implements AutoCloseable {
    private final KafkaProducer<Long, Long> producer;
    private final Thread thread;
    private final ConcurrentSkipListMap<Long, Long> offsets = new ConcurrentSkipListMap<>();
    private final List<String> failures = new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong worstGapNanos = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private volatile boolean isStopped;

    Sender(TestCluster cluster, long pauseMillis) {
      producer =
          new KafkaProducer<>(
              Map.of(
                  "bootstrap.servers",
                  bootstrap(cluster),
                  "acks",
                  "all",
                  "delivery.timeout.ms",
                  300_000,
                  "request.timeout.ms",
                  4_000,
                  "retry.backoff.ms",
                  20,
                  "retry.backoff.max.ms",
                  100),
              new LongSerializer(),
              new LongSerializer());
      thread =
          Thread.ofPlatform()
              .daemon()
              .start(
                  () -> {
                    try {
                      while (!isStopped) {
                        if (sent.get() - offsets.size() < 1_000) {
                          send(sent.getAndIncrement());
                        }
                        Thread.sleep(pauseMillis);
                      }
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt();
                    }
                  });
    }

    private void send(long number) {
      var _ =
          producer.send(
              new ProducerRecord<>(PARTITION.topic(), 0, number, number),
              (place, failure) -> {
                if (failure != null) {
                  synchronized (failures) {
                    failures.add(number + ": " + failure);
                  }
                  return;
                }
                long now = System.nanoTime();
                long gap = now - lastNanos.getAndSet(now);
                worstGapNanos.accumulateAndGet(gap, Math::max);
                offsets.put(number, place.offset());
              });
    }

    long acknowledged() {
      return offsets.size();
    }

    long sent() {
      return sent.get();
    }

    /// Since [#forgetGaps], up to now.
    long worstGapMillis() {
      return Math.max(worstGapNanos.get(), System.nanoTime() - lastNanos.get()) / 1_000_000;
    }

    void forgetGaps() {
      worstGapNanos.set(0);
    }

    void awaitAcknowledged(long more) throws InterruptedException {
      long wanted = acknowledged() + more;
      Waits.await()
          .atMost(LIMIT)
          .alias(wanted + " acknowledged")
          .until(this::acknowledged, count -> count >= wanted);
    }

    /// Each number once, in order, where it was said to be.
    void requireAllDelivered(TestCluster cluster) throws InterruptedException {
      isStopped = true;
      thread.join();
      producer.flush();
      synchronized (failures) {
        assertThat(failures).isEmpty();
      }
      TreeMap<Long, Long> read = new TreeMap<>();
      List<Long> inOrder = new ArrayList<>();
      try (KafkaConsumer<Long, Long> consumer =
          new KafkaConsumer<>(
              Map.of("bootstrap.servers", bootstrap(cluster)),
              new LongDeserializer(),
              new LongDeserializer())) {
        consumer.assign(List.of(PARTITION));
        consumer.seekToBeginning(List.of(PARTITION));
        long end = System.nanoTime() + LIMIT.toNanos();
        while (read.size() < sent.get() && System.nanoTime() < end) {
          for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofMillis(500))) {
            read.put(record.value(), record.offset());
            inOrder.add(record.value());
          }
        }
      }
      assertThat(inOrder).doesNotHaveDuplicates().isSorted().hasSize((int) sent.get());
      assertThat(read).isEqualTo(new TreeMap<>(offsets));
    }

    @Override
    public void close() {
      isStopped = true;
      producer.close(Duration.ZERO);
    }
  }
}
