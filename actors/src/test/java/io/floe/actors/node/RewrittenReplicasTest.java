package io.floe.actors.node;

import static io.floe.actors.node.CompactedTopics.ON_REQUEST;
import static io.floe.actors.node.CompactedTopics.await;
import static io.floe.actors.node.CompactedTopics.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.Isolation;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reading, repairing, moving and deleting rewritten segments on three nodes, which the tests
/// share.
@Tag("full")
class RewrittenReplicasTest {
  private static final String CONFIG =
      CompactedTopics.QUICK + "floe.retention.check-interval = 100 ms";
  private static final long PRODUCER = 1_000_000;

  @TempDir static Path dir;
  private static ThreeNodes cluster;

  private PartitionId partition;
  private int sequence;

  @BeforeAll
  static void start() throws IOException {
    cluster = ThreeNodes.start(dir, CONFIG);
    cluster.awaitFormed();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private void write(String... records) {
    for (String record : records) {
      CompactedTopics.append(() -> cluster.leader(partition), PRODUCER, sequence++, record);
    }
  }

  private SegmentRecord first() {
    return cluster.record(partition).chain().getFirst();
  }

  /// Creates a topic whose first segment is rewritten and on all its replicas.
  private SegmentId compacted(String name, int replicas, Map<String, String> configs)
      throws Exception {
    partition = cluster.create(name, replicas, configs);
    write("a=1", "b=" + "x".repeat(100), "a=2");
    CompactedTopics.compact(cluster.any(), partition);
    await(() -> first().isRewritten() && holders().size() == replicas);
    return first().id();
  }

  private List<Integer> holders() {
    return first().holders().stream().map(holder -> holder.node().value()).toList();
  }

  private int follower() {
    return ThreeNodes.othersThan(cluster.last(partition).writer().node().value()).getFirst();
  }

  private static void submit(MetadataCommand command) throws Exception {
    assertThat(TestNode.submit(cluster.any(), command)).isInstanceOf(CommandResult.Applied.class);
  }

  private @Nullable PartitionLog replicaOn(int node) {
    PartitionReplica replica = cluster.node(node).log().log().replica(Caller.ANONYMOUS, partition);
    return replica == null ? null : replica.log();
  }

  /// The footer of a node's replica.
  private Path footer(int node, SegmentId segment) {
    return new StoreLayout(cluster.dataDir(node).resolve("store")).footer(segment);
  }

  private void assertSameProducerState(int one, int other, SegmentId segment) throws Exception {
    assertThat(producerState(footer(one, segment)))
        .isEqualTo(producerState(footer(other, segment)));
  }

  private static byte[] producerState(Path footer) throws Exception {
    return SegmentFooter.decode(Files.readAllBytes(footer), footer).producerState();
  }

  @Test
  void readersOfTheLeaderAndAFollowerNoticeNoSwap() throws Exception {
    compacted("read", 3, with(ON_REQUEST, "floe.segment.records", "4"));
    int follower = follower();
    AtomicBoolean isOver = new AtomicBoolean();
    try (var readers = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      List<Future<?>> running =
          List.of(
              readers.submit(
                  () ->
                      readUntil(isOver, () -> cluster.leader(partition), Isolation.READ_COMMITTED)),
              readers.submit(
                  () -> readUntil(isOver, () -> replicaOn(follower), Isolation.READ_UNCOMMITTED)));
      try {
        for (int pass = 0; pass < 5; pass++) {
          write("a=1", "b=1", "a=2", "c=1", "b=2", "a=3");
          CompactedTopics.compact(cluster.any(), partition);
        }
      } finally {
        isOver.set(true);
      }
      for (Future<?> reader : running) {
        reader.get();
      }
    }
  }

  private static void readUntil(
      AtomicBoolean isOver, Supplier<@Nullable PartitionLog> source, Isolation isolation) {
    long offset = 0;
    while (!isOver.get()) {
      PartitionLog log = ThreeNodes.eventually(source);
      LogRead read = log.read(offset, 1, isolation).join();
      read.discard();
      Throwable lookupFailure = log.firstAtOrAfter(0).handle((_, failure) -> failure).join();
      // A partition that has moved no longer follows the chain.
      if (log.equals(source.get())) {
        assertThat(read).isInstanceOfAny(LogRead.Batches.class, LogRead.AtEnd.class);
        assertThat(lookupFailure).isNull();
      }
      offset = read instanceof LogRead.Batches batches ? batches.nextOffset() : 0;
    }
  }

  @Test
  void aRewrittenSegmentFollowsAReassignmentAHigherReplicationFactorAndADrain() throws Exception {
    SegmentId output = compacted("moved", 1, ON_REQUEST);
    byte[] producers = producerState(footer(holders().getFirst(), output));
    int target = follower();
    submit(
        new MetadataCommand.AssignReplicas(
            partition.topic(), new TreeMap<>(Map.of(0, List.of(new NodeId(target)))), null));
    await(() -> holders().equals(List.of(target)));

    submit(
        new MetadataCommand.AssignReplicas(
            partition.topic(),
            new TreeMap<>(Map.of(0, List.of(new NodeId(target), new NodeId(target % 3 + 1)))),
            2));
    await(() -> holders().size() == 2);

    submit(new MetadataCommand.SetDraining(new NodeId(target), true));
    try {
      await(() -> Set.copyOf(holders()).equals(Set.copyOf(ThreeNodes.othersThan(target))));
    } finally {
      submit(new MetadataCommand.SetDraining(new NodeId(target), false));
    }
    await(
        () ->
            holders().size() == 2
                && cluster.areEqual(holders().getFirst(), holders().getLast(), output));
    assertThat(producerState(footer(target % 3 + 1, output))).isEqualTo(producers);
    assertThat(CompactedTopics.records(() -> cluster.leader(partition)))
        .hasSize(2)
        .endsWith("2:a=2");
  }

  @Test
  void theScrubRepairsADamagedBatchAndALostFooterOfARewrittenSegment() throws Exception {
    SegmentId output = compacted("scrubbed", 3, ON_REQUEST);
    cluster.flip(1, output);
    assertThat(cluster.areEqual(1, 2, output)).isFalse();
    verify(1);
    await(() -> cluster.areEqual(1, 2, output));
    assertSameProducerState(1, 2, output);

    Files.delete(footer(2, output));
    verify(2);
    await(() -> Files.exists(footer(2, output)) && cluster.areEqual(2, 3, output));
    assertSameProducerState(2, 3, output);
  }

  private void verify(int node) {
    LogService service = cluster.node(node).log();
    await(() -> cluster.record(partition).equals(service.log().metadata().partition(partition)));
    service
        .admin()
        .verifyReplicas(Caller.ANONYMOUS, "run", partition.topic())
        .toCompletableFuture()
        .join();
  }

  @Test
  void retentionDeletesARewrittenSegment() throws Exception {
    SegmentId output =
        compacted("expired", 3, with(ON_REQUEST, "cleanup.policy", "compact,delete"));
    submit(
        new MetadataCommand.AlterTopicConfigs(
            partition.topic(), -1, List.of(new MetadataCommand.ConfigChange("retention.ms", "1"))));
    await(() -> cluster.record(partition).logStartOffset() == 3);
    await(() -> Stream.of(1, 2, 3).allMatch(node -> cluster.copy(node, output) == null));
  }

  @Test
  void aFollowerWithoutAMetadataLeaderSendsReadersOfCompactedTopicsToTheWriter() throws Exception {
    compacted("stale", 3, with(ON_REQUEST, "delete.retention.ms", "0"));
    int node = follower();
    PartitionLog replica = ThreeNodes.eventually(() -> replicaOn(node));
    List<Integer> others = ThreeNodes.othersThan(node);
    others.forEach(cluster::stop);
    try {
      await(() -> isRefused(replica));
      assertThat(replicaOn(node)).isNull();
    } finally {
      cluster.startTogether(others, CONFIG);
    }
    await(() -> !isRefused(replica));
  }

  private static boolean isRefused(PartitionLog log) {
    LogRead read = log.read(0, 1).join();
    read.discard();
    return read instanceof LogRead.Failed failed && failed.message().contains("metadata leader");
  }
}
