package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.AppendResult;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.SegmentRecord;
import io.floe.testcluster.InProcessCluster;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// [Keys] on three nodes, whose key indexes are copied so slowly that a test can watch.
final class KeysTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  private static InProcessCluster cluster;
  private static ActorSystem system;
  private static ClientLog log;

  private final String topic = "keys-" + UUID.randomUUID();
  private final Keys<String, String> keys =
      Keys.of(log, topic, Serializer.string(), Deserializer.string());

  @BeforeAll
  static void start() {
    cluster = InProcessCluster.start(3, "floe.replication.repair-rate = 256 KiB");
    system = ActorSystem.create("keys");
    log = ClientSettings.connect(cluster.nativeBootstrap());
  }

  @AfterAll
  static void stop() {
    log.close();
    system.terminate();
    cluster.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private PartitionId create(
      InProcessCluster on, int partitions, int replicas, Map<String, String> configs) {
    TopicSpec spec = TopicSpec.of(topic, partitions, replicas, configs);
    assertThat(join(on.node(1).admin().createTopic(Caller.NODE, spec, false)))
        .isInstanceOf(AdminResult.Done.class);
    return new PartitionId(spec.id(), 0);
  }

  private PartitionId create(int replicas) {
    return create(cluster, 1, replicas, Map.of("floe.keys", "versioned"));
  }

  private static SegmentRecord open(PartitionId id) {
    return cluster.node(1).log().metadata().partition(id).last();
  }

  private static List<String> values(Source<KeyedRecord<String, String>, ?> records) {
    return join(records.map(KeyedRecord::value).runWith(Sink.seq(), system));
  }

  private static void fill(Keys<String, String> keys, int count) {
    for (int first = 0; first < count; first += 5_000) {
      assertThat(
              join(
                  keys.append(
                      IntStream.range(first, first + 5_000)
                          .mapToObj(i -> KeyWrite.of("k" + i, 0, "v" + i))
                          .toList())))
          .isEqualTo(new KeyAppend.Stored(0, first));
    }
  }

  @Test
  void appendsReadsAndFollowsAKeyFromOutsideAndFromEachNode() {
    create(3);
    assertThat(join(keys.latest("a"))).isEmpty();
    CompletionStage<List<String>> followed =
        keys.follow("a", 2).take(3).map(KeyedRecord::value).runWith(Sink.seq(), system);
    assertThat(join(keys.append("a", 0, "v1"))).isEqualTo(new KeyAppend.Stored(0, 0));
    for (int node = 1; node <= 3; node++) {
      try (ClientLog inside = ClientLog.of(cluster.node(node))) {
        Keys<String, String> own =
            Keys.of(inside, topic, Serializer.string(), Deserializer.string());
        assertThat(
                join(
                    own.append(
                        List.of(KeyWrite.of("b", 0, "never"), KeyWrite.of("a", 0, "never")))))
            .isEqualTo(new KeyAppend.Conflict(1, node));
        join(own.append("a", node, "v" + (node + 1)));
        assertThat(join(own.latest("a")).orElseThrow().version()).isEqualTo(node + 1);
      }
    }
    assertThat(join(followed)).containsExactly("v2", "v3", "v4");
    assertThat(values(keys.history("a", 3))).containsExactly("v3", "v4");
    assertThat(values(keys.history("b"))).isEmpty();
    assertThat(join(keys.get("a", 2)).map(KeyedRecord::value)).contains("v2");
    assertThat(join(keys.get("a", 0))).isEmpty();
    assertThat(join(keys.endOffset(0))).isEqualTo(4);
  }

  @Test
  void pagesAHistoryOfLargeRecords() {
    create(3);
    List<String> written =
        IntStream.range(0, 7).mapToObj(i -> Integer.toString(i).repeat(300_000)).toList();
    join(
        keys.append(
            IntStream.range(0, 3).mapToObj(i -> KeyWrite.of("k", i, written.get(i))).toList()));
    IntStream.range(3, 7).forEach(i -> join(keys.append("k", i, written.get(i))));
    assertThat(values(keys.history("k")).equals(written)).isTrue();
  }

  /// Passes every call on, but lets `results` replace the answers of one method.
  private static <T> T around(
      Class<T> type, T target, String method, UnaryOperator<Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, called, arguments) -> {
              Object result = called.invoke(target, arguments);
              return called.getName().equals(method) ? results.apply(result) : result;
            }));
  }

  /// A client in the leader, whose first append ends with an unknown outcome.
  private Keys<String, String> losingAnAnswer(PartitionId id, boolean arrives, Runnable meanwhile) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    UnaryOperator<Object> lossy =
        real ->
            Proxy.newProxyInstance(
                PartitionLog.class.getClassLoader(),
                new Class<?>[] {PartitionLog.class},
                (_, called, arguments) -> {
                  if (!called.getName().equals("append") || !isFirst.getAndSet(false)) {
                    return called.invoke(real, arguments);
                  }
                  Object onResult = arguments[2];
                  CompletableFuture<AppendResult> lost = new CompletableFuture<>();
                  if (arrives) {
                    ((PartitionLog) real)
                        .append(
                            (ByteBuffer) arguments[0], (BatchInfo) arguments[1], lost::complete);
                    lost.join();
                  }
                  meanwhile.run();
                  return java.util.function.Consumer.class
                      .getMethod("accept", Object.class)
                      .invoke(onResult, new AppendResult.Unknown("lost"));
                });
    LogService leader = cluster.node(open(id).writer().node().value());
    return Keys.of(
        ClientLog.of(
            around(
                LogService.class,
                leader,
                "log",
                real -> around(Log.class, (Log) real, "partition", lossy))),
        topic,
        Serializer.string(),
        Deserializer.string());
  }

  @Test
  void tellsItsOwnAppendFromAnEqualOneAfterALostAnswer() {
    PartitionId id = create(3);
    join(keys.append("other", 0, "v"));
    List<KeyWrite<String, String>> both =
        List.of(KeyWrite.of("a", 0, "same"), KeyWrite.of("a", 1, "same"));
    assertThat(
            join(losingAnAnswer(id, true, () -> join(keys.append("a", 2, "later"))).append(both)))
        .isEqualTo(new KeyAppend.Stored(0, 1));
    assertThat(
            join(
                losingAnAnswer(id, false, () -> join(keys.append("b", 0, "same")))
                    .append("b", 0, "same")))
        .isEqualTo(new KeyAppend.Conflict(0, 1));
    assertThatThrownBy(() -> join(losingAnAnswer(id, false, () -> {}).append("c", 5, "ahead")))
        .cause()
        .extracting("reason")
        .isEqualTo(KeysException.Reason.OUTCOME_UNKNOWN);
    assertThat(values(keys.history("a"))).containsExactly("same", "same", "later");
  }

  @Test
  void aLeaderWithoutItsFollowersReportsNeitherARecordNorAConflict() {
    try (InProcessCluster own = InProcessCluster.start(3, "")) {
      PartitionId id = create(own, 1, 3, Map.of("floe.keys", "versioned"));
      int leader = own.node(1).log().metadata().partition(id).last().writer().node().value();
      Keys<String, String> inside =
          Keys.of(
              ClientLog.of(own.node(leader)), topic, Serializer.string(), Deserializer.string());
      join(inside.append("k", 0, "v"));
      own.running().stream().filter(node -> node != leader).forEach(own::stop);

      // Longer than the leader waits for a confirmation.
      Keys<String, String> brief = inside.withTimeout(Duration.ofSeconds(5));
      for (CompletionStage<?> call : List.of(brief.latest("k"), brief.append("k", 0, "stale"))) {
        assertThatThrownBy(() -> join(call)).hasCauseInstanceOf(KeysException.class);
      }
    }
  }

  @Test
  void aColdLeaderTakesASilentPeerForNoAbsentKey() {
    try (InProcessCluster own = InProcessCluster.start(3, "floe.replication.repair-rate = 64 KiB");
        ClientLog client = ClientSettings.connect(own.nativeBootstrap())) {
      PartitionId id = create(own, 1, 1, Map.of("floe.keys", "versioned"));
      Keys<String, String> cold =
          Keys.of(client, topic, Serializer.string(), Deserializer.string());
      fill(cold, 20_000);
      int before = own.node(1).log().metadata().partition(id).last().writer().node().value();
      int next = before % 3 + 1;
      await()
          .atMost(WAIT)
          .until(() -> own.node(before).log().keyIndex(Caller.NODE, id).lagOffsets() == 0);
      join(
          own.node(1)
              .admin()
              .assignReplicas(
                  Caller.NODE, id.topic(), Map.of(0, List.of(new NodeId(next))), null, false));
      await()
          .atMost(WAIT)
          .ignoreExceptions()
          .pollInterval(Duration.ofMillis(5))
          .until(() -> own.node(next).log().keyIndex(Caller.NODE, id).isCopying());
      own.stop(before);

      assertThatThrownBy(
              () -> join(cold.withTimeout(Duration.ofSeconds(3)).append("k7", 0, "again")))
          .isInstanceOf(CompletionException.class);
      own.start(before);
      assertThat(join(cold.append("k7", 0, "again"))).isEqualTo(new KeyAppend.Conflict(0, 1));
    }
  }

  @Test
  void saysWhyATopicDoesNotSuit() {
    assertThatThrownBy(() -> join(keys.latest("k")))
        .cause()
        .isInstanceOf(KeysException.class)
        .hasMessageContaining("does not exist");
    create(cluster, 4, 3, Map.of("floe.keys", "indexed"));
    assertThat(join(keys.latest("k"))).isEmpty();
    assertThatThrownBy(() -> join(keys.append("k", 0, "v")))
        .hasMessageContaining("floe.keys=versioned");
    assertThatThrownBy(() -> values(keys.history("k", 1))).hasMessageContaining("is not versioned");
    assertThatThrownBy(() -> KeyWrite.of("k", Long.MAX_VALUE, "v"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void racingClientsCountEachIncrementOnceWhileTheLeaderMoves() throws Exception {
    PartitionId id = create(3);
    AtomicBoolean isEnding = new AtomicBoolean();
    Queue<String> stored = new ConcurrentLinkedQueue<>();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<java.util.concurrent.Future<?>> running =
          IntStream.range(0, 4)
              .<java.util.concurrent.Future<?>>mapToObj(
                  client ->
                      clients.submit(
                          () -> {
                            while (!isEnding.get()) {
                              long version =
                                  join(keys.latest("counter")).map(KeyedRecord::version).orElse(0L);
                              String value = version + "/" + client;
                              if (join(keys.append("counter", version, value))
                                  instanceof KeyAppend.Stored) {
                                stored.add(value);
                              }
                            }
                          }))
              .toList();
      try {
        for (int move = 0; move < 3; move++) {
          int before = stored.size();
          await().atMost(WAIT).until(() -> stored.size() > before + 20);
          NodeId next = new NodeId(open(id).writer().node().value() % 3 + 1);
          await()
              .atMost(WAIT)
              .until(
                  () -> {
                    join(
                        cluster
                            .node(open(id).writer().node().value())
                            .admin()
                            .moveLeader(Caller.NODE, id, open(id).id(), next, false));
                    return open(id).writer().node().equals(next);
                  });
        }
      } finally {
        isEnding.set(true);
      }
      for (java.util.concurrent.Future<?> client : running) {
        client.get();
      }
    }
    assertThat(values(keys.history("counter")))
        .containsExactlyInAnyOrderElementsOf(stored)
        .map(value -> value.split("/", 2)[0])
        .doesNotHaveDuplicates();
  }

  @Test
  void aColdLeaderAnswersThroughItsPredecessorUntilItHasACopy() {
    PartitionId id = create(1);
    fill(keys, 50_000);
    NodeId before = open(id).writer().node();
    NodeId next = new NodeId(before.value() % 3 + 1);
    await()
        .atMost(WAIT)
        .until(
            () -> cluster.node(before.value()).log().keyIndex(Caller.NODE, id).lagOffsets() == 0);
    join(
        cluster
            .node(1)
            .admin()
            .assignReplicas(Caller.NODE, id.topic(), Map.of(0, List.of(next)), null, false));
    Supplier<KeyIndexStatus> status =
        () -> cluster.node(next.value()).log().keyIndex(Caller.NODE, id);
    await()
        .atMost(WAIT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> status.get() != null && status.get().isCopying());

    for (int version = 1; version <= 2; version++) {
      assertThat(join(keys.append("k7", 0, "stale"))).isEqualTo(new KeyAppend.Conflict(0, version));
      assertThat(join(keys.append("k7", version, "more"))).isInstanceOf(KeyAppend.Stored.class);
      assertThat(values(keys.history("k7"))).startsWith("v7").hasSize(version + 1);
      assertThat(join(keys.latest("k49999")).map(KeyedRecord::value)).contains("v49999");
      assertThat(join(keys.latest("absent"))).isEmpty();
      // The former leader deletes its index once the copy is complete.
      await()
          .atMost(WAIT)
          .until(
              () ->
                  !Files.exists(
                          cluster.dataDir(before.value()).resolve("keys/" + id.topic().value()))
                      && cluster.node(before.value()).log().keyIndex(Caller.NODE, id) == null);
      assertThat(status.get().isCopying()).isFalse();
    }
    assertThat(status.get().diskBytes()).isGreaterThan(50_000 * 32);
  }

  @Test
  void damagingOrDeletingTheIndexChangesNoAnswer() throws Exception {
    try (InProcessCluster alone = InProcessCluster.startAlone("");
        ClientLog inside = ClientLog.of(alone.node(1))) {
      PartitionId id = create(alone, 1, 1, Map.of("floe.keys", "versioned"));
      Keys<String, String> own = Keys.of(inside, topic, Serializer.string(), Deserializer.string());
      fill(own, 140_000);
      Path index = alone.dataDir(1).resolve("keys/" + id.topic().value() + "/0");
      for (boolean isDeleted : List.of(false, true)) {
        await().atMost(WAIT).until(() -> alone.node(1).log().keyIndex(Caller.NODE, id).runs() > 0);
        try (Stream<Path> runs = Files.list(index)) {
          for (Path run : runs.filter(file -> file.toString().endsWith(".run")).toList()) {
            Files.write(run, new byte[isDeleted ? 0 : (int) Files.size(run)]);
            if (isDeleted) {
              Files.deleteIfExists(run);
            }
          }
        }
        assertThat(join(own.append("k1", 0, "stale"))).isEqualTo(new KeyAppend.Conflict(0, 1));
        assertThat(values(own.history("k2"))).containsExactly("v2");
      }
      join(alone.node(1).admin().deleteTopic(Caller.NODE, id.topic(), false));
      await().atMost(WAIT).until(() -> !Files.exists(index.getParent()));
    }
  }
}
