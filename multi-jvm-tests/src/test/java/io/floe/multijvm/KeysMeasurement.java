package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.floe.client.ClientLog;
import io.floe.client.Deserializer;
import io.floe.client.KeyAppend;
import io.floe.client.KeyWrite;
import io.floe.client.KeyedRecord;
import io.floe.client.Keys;
import io.floe.client.Producer;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Measures versioned topics with many keys and through failovers. It is no test, and runs only
/// when it is named: see `docs/evidence/event-sourcing.md`.
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class KeysMeasurement {
  private static final String VALUE = "x".repeat(20);
  private static final int BATCH = 2_000;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  static TestCluster form(ClusterFixture fixture, int nodes) throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(nodes)
                .withJavaOptions(
                    "-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx1g"));
    cluster.form(nodes);
    return cluster;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  static void result(String format, Object... values) {
    System.out.println("RESULT " + String.format(Locale.ROOT, format, values));
  }

  static String percentiles(List<Long> nanos) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "%.2f ms at the median, %.2f at p99",
        (double) sorted.get(sorted.size() / 2) / 1e6,
        (double) sorted.get(sorted.size() * 99 / 100) / 1e6);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Keys<String, String> load(
      TestCluster cluster, ClientLog log, String topic, int replicas, int count) {
    try (var connection = cluster.connect(1)) {
      connection.topics().create(topic, 1, replicas, Map.of("floe.keys", "versioned"));
    }
    Keys<String, String> keys = Keys.of(log, topic, Serializer.string(), Deserializer.string());
    ArrayDeque<CompletionStage<KeyAppend>> running = new ArrayDeque<>();
    for (int first = 0; first < count; first += BATCH) {
      running.add(
          keys.append(
              IntStream.range(first, first + BATCH)
                  .mapToObj(i -> KeyWrite.of("k" + i, 0, VALUE))
                  .toList()));
      while (running.size() > (first + BATCH < count ? 2 : 0)) {
        assertThat(join(running.remove())).isInstanceOf(KeyAppend.Stored.class);
      }
    }
    return keys;
  }

  private static String timed(IntConsumer call) {
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < 30_000; i++) {
      long start = System.nanoTime();
      call.accept(i);
      nanos.add(System.nanoTime() - start);
    }
    return percentiles(nanos.subList(10_000, nanos.size()));
  }

  @Test
  void tenMillionKeysInOnePartition() throws Exception {
    int count = 10_000_000;
    TestCluster cluster = form(fixture, 1);
    try (ClientLog log = cluster.nativeLog();
        var api = cluster.adminApi(1)) {
      long start = System.nanoTime();
      Keys<String, String> keys = load(cluster, log, "many", 1, count);
      result(
          "%d new keys at %.0f a second; %s",
          count,
          count * 1e9 / (double) (System.nanoTime() - start),
          api.get("/v1/topics/many/key-index").at("/partitions/0"));
      Random random = new Random(1);
      result(
          "a read of a random key: %s",
          timed(_ -> assertThat(join(keys.latest("k" + random.nextInt(count)))).isPresent()));
      result(
          "an append to an old key: %s",
          timed(
              i ->
                  assertThat(join(keys.append("k" + i * 331, 1, VALUE)))
                      .isInstanceOf(KeyAppend.Stored.class)));
      for (boolean isDeleted : List.of(false, true)) {
        cluster.kill(1);
        if (isDeleted) {
          Files.move(cluster.dataDir(1).resolve("keys"), fixture.directory().resolve("old-keys"));
        }
        cluster.launch(1);
        cluster.awaitAllReady();
        start = System.nanoTime();
        assertThat(
                join(keys.withTimeout(Duration.ofMinutes(10)).latest("k0"))
                    .map(KeyedRecord::version))
            .contains(2L);
        result(
            "the first read after a kill%s: %.1f s after the node is ready",
            isDeleted ? ", without index files" : "", (double) (System.nanoTime() - start) / 1e9);
      }
    }
  }

  /// Makes one call after another, and reports the longest.
  private static final class Prober implements AutoCloseable {
    final AtomicLong longestNanos = new AtomicLong();
    final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<Void> ended;
    private volatile boolean isClosed;

    Prober(IntConsumer call) {
      ended =
          CompletableFuture.runAsync(
              () -> {
                while (!isClosed) {
                  long start = System.nanoTime();
                  call.accept(calls.get());
                  longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                  calls.incrementAndGet();
                  LockSupport.parkNanos(2_000_000);
                }
              },
              task -> Thread.ofPlatform().daemon().start(task));
    }

    void awaitCalls(int count) {
      int before = calls.get();
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> calls.get() > before + count || ended.isDone());
    }

    @Override
    public void close() {
      isClosed = true;
      ended.join();
    }
  }

  /// Both topics have the same replicas, so each event moves both leaders.
  @Test
  void failoversBesideAnOrdinaryTopic() throws Exception {
    TestCluster cluster = form(fixture, 4);
    ActorSystem system = ActorSystem.create("probes");
    try (ClientLog log = cluster.nativeLog();
        var admin = Admin.create(cluster.endpoint().settings());
        var connection = cluster.connect(1)) {
      Keys<String, String> keys = load(cluster, log, "versioned", 3, 2_000_000);
      connection.topics().create("ordinary", 1, 3, Map.of());
      Semaphore acks = new Semaphore(0);
      var records =
          Source.<ProducerRecord<String, String>>queue(1)
              .<ProducerMessage.Envelope<String, String, org.apache.pekko.NotUsed>>map(
                  ProducerMessage::single)
              .via(
                  Producer.flexiFlow(
                      ProducerSettings.create(
                          system, log, Serializer.string(), Serializer.string())))
              .to(Sink.foreach(_ -> acks.release()))
              .run(system);
      try (Prober ordinary =
              new Prober(
                  _ -> {
                    records.offer(ProducerRecord.of("ordinary", VALUE));
                    acks.acquireUninterruptibly();
                  });
          Prober versioned =
              new Prober(
                  i ->
                      assertThat(join(keys.append("k" + i, 1, VALUE)))
                          .isInstanceOf(KeyAppend.Stored.class))) {
        List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3, 4));
        assign(admin, nodes);
        for (int round = 0; round < 6; round++) {
          boolean isCold = round % 2 == 1;
          // The node without a replica deletes its index once the others are complete.
          await()
              .atMost(Duration.ofMinutes(2))
              .until(() -> !hasIndex(cluster.dataDir(nodes.getLast())));
          versioned.awaitCalls(1_000);
          Stream.of(ordinary, versioned).forEach(prober -> prober.longestNanos.set(0));
          if (isCold) {
            Collections.rotate(nodes, 1);
            assign(admin, nodes);
          } else {
            cluster.kill(nodes.getFirst());
          }
          Stream.of(ordinary, versioned).forEach(prober -> prober.awaitCalls(500));
          result(
              "%s: the longest append took %d ms on the ordinary topic, and %d on the versioned one",
              isCold ? "a move to a node without an index" : "kill -9 of the leader",
              ordinary.longestNanos.get() / 1_000_000,
              versioned.longestNanos.get() / 1_000_000);
          if (!isCold) {
            cluster.launch(nodes.getFirst());
            cluster.awaitAllReady();
            assign(admin, nodes);
          }
        }
      }
    } finally {
      system.terminate();
    }
  }

  private static boolean hasIndex(Path dataDir) {
    String[] topics = dataDir.resolve("keys").toFile().list();
    return topics != null && topics.length > 0;
  }

  /// Makes the first three nodes the replicas of both topics, and the first their leader.
  private static void assign(Admin admin, List<Integer> nodes) throws Exception {
    Set<TopicPartition> both =
        Set.of(new TopicPartition("ordinary", 0), new TopicPartition("versioned", 0));
    admin
        .alterPartitionReassignments(
            both.stream()
                .collect(
                    Collectors.toMap(
                        each -> each,
                        _ -> Optional.of(new NewPartitionReassignment(nodes.subList(0, 3))))))
        .all()
        .get();
    await()
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptions()
        .until(
            () -> {
              admin.electLeaders(ElectionType.PREFERRED, both).partitions().get();
              return admin
                  .describeTopics(List.of("ordinary", "versioned"))
                  .allTopicNames()
                  .get()
                  .values()
                  .stream()
                  .map(topic -> topic.partitions().getFirst())
                  .allMatch(
                      partition ->
                          partition.leader().id() == nodes.getFirst()
                              && partition.isr().stream()
                                  .map(node -> node.id())
                                  .collect(Collectors.toSet())
                                  .equals(Set.copyOf(nodes.subList(0, 3))));
            });
  }
}
