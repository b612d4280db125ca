package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static io.floe.model.transaction.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `read_committed` on three nodes with real coordinators. Each test has its own topics, and leaves
/// all nodes running.
@Tag("full")
class CommittedReadNodesTest {
  private static final String CONFIG =
      """
      floe.replication.scrub-interval = 0 s
      floe.transactions.partitions = 1
      """;
  private static final Map<String, String> SHORT_SEGMENTS = Map.of("floe.segment.records", "2");

  /// No transaction is open. Tests cannot know the log's end, because a marker may be repeated.
  private static final long ALL = -1;

  private static ThreeNodes cluster = new ThreeNodes(Path.of("unused"));

  @BeforeAll
  static void start(@TempDir Path dir) throws IOException {
    cluster = ThreeNodes.start(dir, CONFIG);
    cluster.awaitFormed();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static PartitionId topic(int replicas, Map<String, String> configs) throws Exception {
    PartitionId id = cluster.create(UUID.randomUUID().toString(), replicas, configs);
    for (FloeNode node : cluster.nodes.values()) {
      eventually(() -> node.log().log().metadata().partition(id));
    }
    return id;
  }

  private static int leaderOf(PartitionId id) {
    return cluster.last(id).writer().node().value();
  }

  private static Admin admin(int node) {
    return cluster.node(node).log().admin();
  }

  /// The partition on a node that leads or follows it.
  private static PartitionLog on(int node, PartitionId id) {
    return eventually(
        () -> {
          PartitionReplica replica = cluster.node(node).log().log().replica(Caller.ANONYMOUS, id);
          return replica == null
              ? cluster.node(node).log().log().partition(Caller.ANONYMOUS, id)
              : replica.log();
        });
  }

  /// The values that a committed reader gets, with `damaged` for a range that it cannot read. It
  /// reads when the node has all that the leader has committed, and must end at `stable`.
  private static List<String> visible(int node, PartitionId id, long stable) {
    long highWatermark = eventually(() -> highWatermark(id));
    PartitionLog log =
        eventually(
            () -> {
              PartitionLog found = on(node, id);
              LogRead last = found.read(highWatermark - 1, 0).join();
              last.discard();
              boolean isThere =
                  found.highWatermark() >= highWatermark && !(last instanceof LogRead.AtEnd);
              return isThere ? found : null;
            });
    List<String> values = new ArrayList<>();
    long offset = log.logStartOffset();
    while (true) {
      switch (log.read(offset, 1 << 20, READ_COMMITTED).join()) {
        case LogRead.Batches batches -> {
          addVisible(batches, offset, values);
          offset = batches.nextOffset();
        }
        case LogRead.Damaged damaged -> {
          values.add("damaged");
          offset = damaged.nextOffset();
        }
        case LogRead other -> {
          assertThat(other).as("on node %d", node).isInstanceOf(LogRead.AtEnd.class);
          if (stable == ALL) {
            assertThat(offset).isGreaterThanOrEqualTo(highWatermark);
          } else {
            assertThat(other).isEqualTo(new LogRead.AtEnd(stable));
            assertThat(log.exactLastStableOffset().join()).isEqualTo(stable);
          }
          return values;
        }
      }
    }
  }

  /// A former leader may not have noticed its successor yet.
  private static @Nullable Long highWatermark(PartitionId id) {
    return cluster.nodes.values().stream()
        .map(node -> node.log().log().partition(Caller.ANONYMOUS, id))
        .filter(Objects::nonNull)
        .map(PartitionLog::highWatermark)
        .max(Long::compare)
        .orElse(null);
  }

  private static void addVisible(LogRead.Batches batches, long from, List<String> values) {
    VisibleBatches visible = VisibleBatches.of(batches.aborts());
    try (LogSlice slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      for (int at = bytes.position(); at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        RecordCursor cursor = new BatchReader(1 << 20).open(bytes, at);
        while (visible.contains(bytes, at) && cursor.next() && cursor.offset() >= from) {
          values.add(
              StandardCharsets.UTF_8
                  .decode(Objects.requireNonNull(cursor.value()))
                  .toString()
                  .strip());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertOnReplicas(PartitionId id, long stable, String... values) {
    for (var replica : cluster.last(id).replicas()) {
      assertThat(visible(replica.node().value(), id, stable)).containsExactly(values);
    }
  }

  @Test
  void leaderAndFollowersHideOpenAndAbortedTransactions() throws Exception {
    for (Map<String, String> configs : List.of(Map.<String, String>of(), SHORT_SEGMENTS)) {
      PartitionId id = topic(3, configs);
      TransactionalProducer one = new TransactionalProducer(cluster, id);
      TransactionalProducer two = new TransactionalProducer(cluster, id);
      cluster.append(id, 7, 0, "plain");
      one.send("aborted");
      two.send("committed");
      two.commit();
      one.send("aborted too");
      assertOnReplicas(id, 1, "plain");

      List<CompletableFuture<Boolean>> wakes = new ArrayList<>();
      for (var replica : cluster.last(id).replicas()) {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        var _ = on(replica.node().value(), id).awaitStableBeyond(1, () -> woken.complete(true));
        wakes.add(woken);
      }
      assertThat(wakes).noneMatch(CompletableFuture::isDone);
      one.abort();
      for (CompletableFuture<Boolean> woken : wakes) {
        woken.get(60, TimeUnit.SECONDS);
      }
      one.send("next");
      one.commit();
      assertOnReplicas(id, ALL, "plain", "committed", "next");
    }
  }

  @Test
  void proxiedSegmentsComeWithTheirAborts() throws Exception {
    PartitionId id = topic(1, Map.of("floe.segment.records", "2", "floe.writer.rotation", "roll"));
    TransactionalProducer one = new TransactionalProducer(cluster, id);
    TransactionalProducer two = new TransactionalProducer(cluster, id);
    one.send("aborted");
    two.send("committed");
    one.send("aborted too");
    one.abort();
    two.commit();
    awaitRolledTo(id, 4);
    int first = cluster.record(id).chain().getFirst().writer().node().value();
    ledBy(ThreeNodes.othersThan(first).getFirst(), id);
    assertOnReplicas(id, ALL, "committed");
  }

  private static void awaitRolledTo(PartitionId id, long offset) {
    eventually(() -> cluster.last(id).baseOffset() >= offset ? id : null);
  }

  @Test
  void aTransactionSurvivesTheDeletionOfItsFirstRecords() throws Exception {
    PartitionId id = topic(3, SHORT_SEGMENTS);
    TransactionalProducer producer = new TransactionalProducer(cluster, id);
    for (int i = 0; i < 5; i++) {
      producer.send("aborted " + i);
    }
    awaitRolledTo(id, 4);
    long start = cluster.record(id).chain().get(1).baseOffset();
    admin(leaderOf(id))
        .deleteRecords(Caller.ANONYMOUS, Map.of(id, start))
        .toCompletableFuture()
        .join();
    for (var replica : cluster.last(id).replicas()) {
      eventually(() -> on(replica.node().value(), id).logStartOffset() == start ? id : null);
    }
    assertOnReplicas(id, start);
    producer.abort();
    producer.send("next");
    producer.commit();
    assertOnReplicas(id, ALL, "next");
  }

  @Test
  void aRepairedReplicaHasTheSameOutcomes() throws Exception {
    PartitionId id = topic(3, Map.of("floe.segment.records", "3"));
    TransactionalProducer one = new TransactionalProducer(cluster, id);
    TransactionalProducer two = new TransactionalProducer(cluster, id);
    one.send("a record that is long enough to be damaged");
    two.send("committed");
    one.abort();
    two.commit();
    SegmentRecord first = cluster.firstSealed(id, 3);
    int sound = leaderOf(id);
    int victim = ThreeNodes.othersThan(sound).getFirst();
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    eventually(() -> Files.exists(footer(victim, first)) ? first : null);
    cluster.flip(victim, first.id());
    admin(victim)
        .verifyReplicas(Caller.ANONYMOUS, "repair", id.topic())
        .toCompletableFuture()
        .join();
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    assertThat(visible(victim, id, ALL)).containsExactly("committed");
  }

  private static Path footer(int node, SegmentRecord segment) {
    Path data = eventually(() -> cluster.copy(node, segment.id())).file();
    return data.resolveSibling(data.getFileName().toString().replace(".log", ".footer"));
  }

  /// One test, because a restart takes seconds. The node that restarts leads one partition, follows
  /// one, and has the only replica of three.
  @Test
  void transactionsSurviveFailoverRestartDamageAndAForcedSeal() throws Exception {
    PartitionId led = topic(3, Map.of());
    int node = leaderOf(led);
    int other = ThreeNodes.othersThan(node).getFirst();
    PartitionId followed = ledBy(other, topic(3, Map.of()));
    PartitionId withoutFooters = ledBy(node, topic(1, SHORT_SEGMENTS));
    PartitionId damaged = ledBy(node, topic(1, Map.of()));
    PartitionId forced = ledBy(other, topic(1, Map.of()));

    List<TransactionalProducer> open = new ArrayList<>();
    Map<PartitionId, Long> firstAt = new HashMap<>();
    Map<PartitionId, Long> openFrom = new HashMap<>();
    for (PartitionId id : List.of(led, followed, withoutFooters, damaged, forced)) {
      TransactionalProducer producer = new TransactionalProducer(cluster, id);
      producer.send("aborted");
      producer.abort();
      firstAt.put(id, producer.send("first"));
      producer.commit();
      // Large and followed by another, so that the tail journal does not repair the damage.
      openFrom.put(id, producer.send("open" + " ".repeat(10_000)));
      open.add(producer);
    }
    assertOnReplicas(followed, openFrom.get(followed), "first");
    open.get(3).send("open too");
    awaitRolledTo(withoutFooters, 4);
    ledBy(node, forced);
    open.get(4).commit();
    List<Path> footers = new ArrayList<>();
    for (SegmentRecord segment : cluster.record(withoutFooters).chain()) {
      if (segment.isSealed() && cluster.copy(node, segment.id()) != null) {
        Path footer = footer(node, segment);
        footers.add(eventually(() -> Files.exists(footer) ? footer : null));
      }
    }
    Path damagedFile = eventually(() -> cluster.copy(node, cluster.last(damaged).id())).file();

    cluster.stop(node);
    try {
      assertThat(visible(eventually(() -> leaderOtherThan(node, led)), led, openFrom.get(led)))
          .as("an idle partition after failover")
          .containsExactly("first");
      eventually(() -> forceSeal(other, forced));
      assertThat(footers).isNotEmpty();
      for (Path footer : footers) {
        Files.write(footer, new byte[] {1, 2, 3});
      }
      cluster.ageJournal(node);
      damageBatch(damagedFile, firstAt.get(damaged) + 1);
    } finally {
      cluster.restart(node, CONFIG);
    }

    assertOnReplicas(followed, openFrom.get(followed), "first");
    assertOnReplicas(withoutFooters, openFrom.get(withoutFooters), "first");
    for (TransactionalProducer producer : open.subList(0, 4)) {
      producer.commit();
    }
    for (PartitionId id : List.of(led, followed, withoutFooters)) {
      assertOnReplicas(id, ALL, "first", "open");
    }
    assertThat(visible(node, damaged, ALL))
        .as("the commit marker of `first` is damaged")
        .containsExactly("damaged", "open", "open too");
    open.get(4).send("next");
    open.get(4).commit();
    assertThat(visible(leaderOf(forced), forced, ALL))
        .as("the commit marker of `open` is in the gap")
        .containsExactly("first", "next");
  }

  private static @Nullable Integer leaderOtherThan(int node, PartitionId id) {
    return leaderOf(id) == node ? null : leaderOf(id);
  }

  private static @Nullable AdminResult forceSeal(int node, PartitionId id) {
    AdminResult result =
        admin(node)
            .forceSeal(Caller.ANONYMOUS, id, null, "test", false)
            .toCompletableFuture()
            .join();
    return result instanceof AdminResult.Done ? result : null;
  }

  private static PartitionId ledBy(int node, PartitionId id) {
    return eventually(
        () -> {
          SegmentRecord last = cluster.last(id);
          int leader = last.writer().node().value();
          if (leader == node) {
            return id;
          }
          admin(leader)
              .moveLeader(Caller.ANONYMOUS, id, last.id(), new NodeId(node), false)
              .toCompletableFuture()
              .join();
          return null;
        });
  }

  /// Changes the last byte of a file's batch with this index.
  private static void damageBatch(Path file, long index) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    int end = 0;
    for (int i = 0; i <= index; i++) {
      end += BatchHeader.sizeBytes(bytes, end);
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {0x55}), end - 1);
    }
  }
}
