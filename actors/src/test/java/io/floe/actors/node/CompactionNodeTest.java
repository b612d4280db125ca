package io.floe.actors.node;

import static io.floe.actors.node.CompactedTopics.ON_REQUEST;
import static io.floe.actors.node.CompactedTopics.QUICK;
import static io.floe.actors.node.CompactedTopics.await;
import static io.floe.actors.node.CompactedTopics.with;
import static io.floe.api.admin.PartitionCompaction.RequestState.FAILED;
import static io.floe.api.admin.PartitionCompaction.RequestState.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.PartitionRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compaction on a single node.
@Tag("full")
class CompactionNodeTest {
  @TempDir Path dir;
  private FloeNode node;
  private PartitionId partition;
  private int sequence;

  @AfterEach
  void stop() {
    node.close();
  }

  private void start(String config) throws NodeStartException {
    if (node != null) {
      node.close();
    }
    node = FloeNode.start(TestNode.settings(ThreeNodes.dataDir(dir, 1), QUICK + config));
  }

  private void create(Map<String, String> configs) throws Exception {
    partition = new PartitionId(TestNode.createTopic(node, "t", 1, configs).id(), 0);
  }

  private PartitionLog log() {
    return node.log().log().partition(Caller.ANONYMOUS, partition);
  }

  private PartitionRecord record() {
    return node.log().log().metadata().partition(partition);
  }

  private void write(String... records) {
    for (String record : records) {
      CompactedTopics.append(this::log, 7, sequence++, record);
    }
  }

  private List<String> records() {
    return CompactedTopics.records(this::log);
  }

  private AdminResult start(TopicId topic, Set<Integer> partitions, boolean validateOnly) {
    return node.log()
        .admin()
        .compaction()
        .start(Caller.ANONYMOUS, topic, partitions, 1, validateOnly)
        .toCompletableFuture()
        .join();
  }

  private void assertRefused(TopicId topic, Set<Integer> partitions, String message) {
    assertThat(start(topic, partitions, false))
        .isInstanceOfSatisfying(
            AdminResult.Refused.class, refused -> assertThat(refused.message()).contains(message));
  }

  @Test
  void aRequestIsRefusedWithItsReasonAndEndsIfThereIsNothingToDo() throws Exception {
    start("floe.metadata.initial-feature-level = 4");
    create(Map.of("cleanup.policy", "compact"));
    write("a=1", "a=2");
    TopicId plain = TestNode.createTopic(node, "plain", 1, Map.of()).id();
    TopicId internal =
        TestNode.createTopic(node, "__consumer_offsets", 1, Map.of("cleanup.policy", "compact"))
            .id();
    assertRefused(partition.topic(), Set.of(), "compaction needs feature level 5");
    assertThat(
            node.log()
                .admin()
                .finalizeUpgrade(Caller.ANONYMOUS, 5, false)
                .toCompletableFuture()
                .join())
        .isInstanceOf(AdminResult.Done.class);

    assertRefused(plain, Set.of(), "its cleanup.policy is delete");
    assertRefused(internal, Set.of(), "is internal");
    assertRefused(partition.topic(), Set.of(0, 1), "has no partition 1");
    assertRefused(partition.topic(), Set.of(-1), "has no partition -1");
    assertRefused(new TopicId(UUID.randomUUID()), Set.of(), "no such topic");
    assertThat(
            node.log()
                .admin()
                .compaction()
                .status(Caller.ANONYMOUS, plain)
                .toCompletableFuture()
                .join())
        .isEmpty();
    assertThat(start(partition.topic(), Set.of(0), true)).isEqualTo(AdminResult.DONE);
    assertThat(CompactedTopics.status(node, partition).requests()).isEmpty();

    PartitionCompaction first = CompactedTopics.compact(node, partition);
    assertThat(records()).containsExactly("1:a=2");
    assertThat(CompactedTopics.compact(node, partition).lastPass()).isEqualTo(first.lastPass());
  }

  @Test
  void aNodeThatStopsInARewriteKeepsItsInputsAndCompactsAfterTheRestart() throws Exception {
    // The scan reads its one batch at once, and the write then waits for days.
    start("floe.compaction.rate = 1");
    create(ON_REQUEST);
    long nowMillis = System.currentTimeMillis();
    ByteBuffer large =
        new BatchBuilder(Compression.NONE, 1 << 20)
            .begin(0)
            .producer(7, (short) 0, 0)
            .append(nowMillis, StandardCharsets.UTF_8.encode("a"), ByteBuffer.allocate(500_000))
            .append(
                nowMillis, StandardCharsets.UTF_8.encode("a"), StandardCharsets.UTF_8.encode("2"))
            .build();
    TestNode.acked(TestNode.append(log(), large));
    long request = CompactedTopics.request(node, partition);
    await(() -> record().compaction().pending() != null);
    PartitionCompaction running = CompactedTopics.status(node, partition);
    assertThat(running.state()).isEqualTo(PartitionCompaction.State.REWRITING);
    assertThat(running.progress()).isGreaterThanOrEqualTo(0.5);
    List<Thread> threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().matches("floe-compaction-\\d+"))
            .toList();
    assertThat(threads).isNotEmpty();

    start("");

    await(() -> threads.stream().noneMatch(Thread::isAlive));
    assertThat(records()).hasSize(2);
    assertThat(record().compaction().pending()).isNull();
    assertThat(CompactedTopics.status(node, partition).stateOf(request)).isEqualTo(LOST);
    CompactedTopics.compact(node, partition);
    start("");
    assertThat(records()).containsExactly("1:a=2");
    assertThat(TestNode.acked(TestNode.append(log(), large))).as("a retry").isZero();
  }

  @Test
  void aDiskAtItsReserveBlocksThePass() throws Exception {
    start("floe.compaction.disk-reserve = 1 EiB");
    create(ON_REQUEST);
    write("a=1", "a=2");

    PartitionCompaction blocked = CompactedTopics.compact(node, partition, FAILED);

    assertThat(blocked.problem()).contains("too little free disk space");
    assertThat(blocked.dirtyRatio()).isOne();
    assertThat(records()).hasSize(2);
  }

  @Test
  void aDamagedBatchStopsThePassBeforeItsSegmentAndIsNeverDropped() throws Exception {
    start("");
    create(with(ON_REQUEST, "floe.segment.records", "2"));
    write("a=1", "a=2", "b=" + "x".repeat(100), "a=3", "b=2");
    SegmentId damaged = record().chain().get(1).id();
    node.close();
    node = null;
    new ThreeNodes(dir).flip(1, damaged);
    start("");

    PartitionCompaction blocked = CompactedTopics.compact(node, partition, FAILED);

    assertThat(blocked.problem()).contains("segment " + damaged, "damaged");
    assertThat(blocked.cleanOffset()).isEqualTo(2);
    assertThat(record().chain().getFirst().isRewritten()).isTrue();
    assertThat(record().chain().get(1).id()).isEqualTo(damaged);
  }

  @Test
  void aPassDropsWhatLiesBelowTheLogStartAndKeepsYoungRecords() throws Exception {
    start("");
    create(with(ON_REQUEST, "cleanup.policy", "compact,delete"));
    write("a=1", "b=1", "c=1", "d=1", "d=2");
    node.log()
        .admin()
        .deleteRecords(Caller.ANONYMOUS, Map.of(partition, 2L))
        .toCompletableFuture()
        .join();

    CompactionState.Pass pass = CompactedTopics.compact(node, partition).lastPass();

    assertThat(records()).containsExactly("2:c=1", "4:d=2");
    assertThat(pass.bytesAfter()).isLessThan(pass.bytesBefore() / 2);

    TestNode.submit(
        node,
        new MetadataCommand.AlterTopicConfigs(
            partition.topic(),
            -1,
            List.of(new MetadataCommand.ConfigChange("min.compaction.lag.ms", "3600000"))));
    write("d=3");
    assertThat(CompactedTopics.compact(node, partition).cleanOffset()).isEqualTo(5);
  }
}
