package io.floe.actors.node;

import static io.floe.actors.node.TestNode.acked;
import static io.floe.actors.node.TestNode.append;
import static io.floe.actors.node.TestNode.recordsOf;
import static io.floe.actors.node.TestNode.submit;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Three whole nodes in one process, each with its actor system, transport, journal and store.
@Execution(ExecutionMode.CONCURRENT)
class ReplicatedNodesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path dir;
  private final TreeMap<Integer, FloeNode> nodes = new TreeMap<>();
  private final List<HostPort> seeds = new ArrayList<>();

  @AfterEach
  void stop() {
    ThreeNodes.closeAll(nodes.values());
  }

  private void startThree(String config) throws IOException {
    seeds.addAll(FreePorts.addresses(3));
    List<CompletableFuture<FloeNode>> starting = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      starting.add(startLater(id, config));
    }
    for (int id = 1; id <= 3; id++) {
      nodes.put(id, starting.get(id - 1).join());
    }
  }

  private CompletableFuture<FloeNode> startLater(int id, String config) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return FloeNode.start(
                new NodeSettings(
                    dir.resolve("n" + id),
                    id,
                    seeds.get(id - 1),
                    seeds,
                    false,
                    new HostPort("127.0.0.1", 9_000 + id),
                    ConfigFactory.parseString(config).withFallback(ThreeNodes.PATIENT)));
          } catch (NodeStartException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofPlatform().start(task));
  }

  private static void deleteTree(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private FloeNode any() {
    return nodes.firstEntry().getValue();
  }

  private TopicRecord create(String name, int partitions, Map<String, String> configs)
      throws Exception {
    return create(name, partitions, 3, configs);
  }

  private TopicRecord create(String name, int partitions, int replicas, Map<String, String> configs)
      throws Exception {
    assertThat(
            submit(
                any(),
                new MetadataCommand.CreateTopic(
                    new TopicId(UUID.randomUUID()),
                    name,
                    partitions,
                    replicas,
                    new TreeMap<>(configs))))
        .isInstanceOf(CommandResult.Applied.class);
    return TestNode.topic(any(), name);
  }

  private SegmentRecord last(PartitionId partition) {
    return record(partition).last();
  }

  private PartitionRecord record(PartitionId partition) {
    return Objects.requireNonNull(any().log().log().metadata().partition(partition));
  }

  /// The partition where it is written now.
  private @Nullable PartitionLog leader(PartitionId partition) {
    for (FloeNode node : nodes.values()) {
      PartitionLog log = node.log().log().partition(Caller.ANONYMOUS, partition);
      if (log != null) {
        return log;
      }
    }
    return null;
  }

  /// The last segment, when it has three copies: one that begins while a busy machine holds a node
  /// up has two, and is rolled.
  private SegmentRecord onThree(PartitionId partition) {
    return eventually(
        () -> {
          SegmentRecord last = last(partition);
          return last.replicas().size() == 3 ? last : null;
        });
  }

  /// Appends as a client does: again elsewhere until it is acknowledged.
  private long appendSomewhere(PartitionId partition, int sequence) throws Exception {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      PartitionLog log = leader(partition);
      if (log != null
          && append(log, TestBatches.of(7, sequence, "record " + sequence))
                  .get(60, TimeUnit.SECONDS)
              instanceof AppendResult.Acked acked) {
        return acked.baseOffset();
      }
      LockSupport.parkNanos(20_000_000);
    }
    throw new AssertionError("never acknowledged: " + last(partition));
  }

  private static <T> T eventually(Supplier<@Nullable T> value) {
    return Waits.await().pollInterval(Duration.ofMillis(20)).until(value::get, Objects::nonNull);
  }

  @Test
  void whatWasAcknowledgedIsThereWhenTheWriterIsGone() throws Exception {
    startThree("");
    TopicRecord topic = create("t", 1, Map.of());
    PartitionId partition = new PartitionId(topic.id(), 0);
    SegmentRecord first = onThree(partition);
    assertThat(first.ackQuorum()).isEqualTo(2);
    SortedMap<Long, String> expected = new TreeMap<>();
    int sequence = 0;
    for (; sequence < 50; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    int writer = first.writer().node().value();
    Objects.requireNonNull(nodes.remove(writer)).close();
    for (; sequence < 100; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    eventually(() -> last(partition).epoch() > first.epoch() ? first : null);
    assertThat(last(partition).writer().node().value()).isNotEqualTo(writer);
    eventually(
        () -> NodeMetrics.sum(nodes.values(), Metric.SEALS_TOTAL, "failure") > 0 ? first : null);
    PartitionLog log = eventually(() -> leader(partition));
    assertThat(recordsOf(log, 0)).containsExactlyEntriesOf(expected);
    // It comes back, and the next segment has three copies again.
    nodes.put(writer, startLater(writer, "").join());
    eventually(() -> last(partition).replicas().size() == 3 ? partition : null);
    expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    assertThat(recordsOf(eventually(() -> leader(partition)), 0))
        .containsExactlyEntriesOf(expected);
    // One that stops in order has given the partition away before.
    int stopping = last(partition).writer().node().value();
    FloeNode node = Objects.requireNonNull(nodes.get(stopping));
    eventually(
        () -> {
          // Nothing is given away while the one that came back is not heard by this one yet.
          node.handOverPartitions();
          PartitionRecord seen =
              Objects.requireNonNull(node.log().log().metadata().partition(partition));
          return seen.last().writer().node().value() == stopping ? null : seen;
        });
    expected.put(appendSomewhere(partition, ++sequence), "record " + sequence);
    assertThat(recordsOf(eventually(() -> leader(partition)), 0))
        .containsExactlyEntriesOf(expected);
  }

  @Test
  @Tag("full")
  void noPartitionMovesToAStoppingNodeAlthoughItLeadsTheFewest() throws Exception {
    startThree("");
    create("t", 6, Map.of());
    NodeId staying = any().nodeId();

    eventually(
        () -> {
          nodes.tailMap(staying.value(), false).values().forEach(FloeNode::handOverPartitions);
          return any().log().log().metadata().load(staying).leaders() == 6 ? staying : null;
        });

    any().handOverPartitions();
    assertThat(any().log().log().metadata().load(staying).leaders())
        .as("the last node to stop keeps its partitions")
        .isEqualTo(6);
  }

  @Test
  void oneOfTwoCopiesIsGoneAndAThirdStoreMakesTheQuorum() throws Exception {
    startThree("");
    TopicRecord topic = create("t", 1, 2, Map.of());
    PartitionId partition = new PartitionId(topic.id(), 0);
    eventually(() -> last(partition).replicas().size() == 2 ? partition : null);
    SortedMap<Long, String> expected = new TreeMap<>();
    for (int sequence = 0; sequence < 20; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    // A busy machine may have rolled it meanwhile.
    SegmentRecord written = last(partition);
    assertThat(written.replicas()).hasSize(2);
    assertThat(written.ackQuorum()).isEqualTo(2);
    int writer = written.writer().node().value();
    Objects.requireNonNull(nodes.remove(writer)).close();
    for (int sequence = 20; sequence < 40; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    assertThat(recordsOf(eventually(() -> leader(partition)), 0))
        .containsExactlyEntriesOf(expected);
    // The sealed copy in the store that was none of the segment's is whole and stays.
    SegmentRecord left =
        record(partition).chain().stream()
            .filter(segment -> segment.id().equals(written.id()))
            .findFirst()
            .orElseThrow();
    assertThat(((SegmentState.Sealed) left.state()).replicas())
        .hasSize(2)
        .noneMatch(replica -> replica.node().value() == writer);
  }

  @Test
  void rollsKeepThreeCopies() throws Exception {
    startThree("");
    TopicRecord topic = create("t", 1, Map.of("segment.bytes", "16384"));
    PartitionId partition = new PartitionId(topic.id(), 0);
    onThree(partition);
    for (int i = 0; i < 200; i++) {
      acked(append(eventually(() -> leader(partition)), "x".repeat(1_000)));
    }
    onThree(partition);
    var chain = record(partition).chain();
    assertThat(chain).hasSizeGreaterThan(5);
    assertThat(chain.stream().filter(segment -> segment.replicas().size() == 3).count())
        .isGreaterThan(chain.size() / 2);
    assertThat(chain)
        .allSatisfy(
            segment -> {
              assertThat(segment.replicas()).hasSizeGreaterThanOrEqualTo(2);
              if (segment.state() instanceof SegmentState.Sealed sealed) {
                assertThat(sealed.replicas()).hasSizeGreaterThanOrEqualTo(2);
              }
            });
    copiesFollowTheTopicsNumber();
  }

  /// Of segments that are sealed, and of the one that is written.
  private void copiesFollowTheTopicsNumber() throws Exception {
    TopicRecord topic = create("few", 1, 1, Map.of("segment.bytes", "16384"));
    PartitionId partition = new PartitionId(topic.id(), 0);
    SortedMap<Long, String> expected = new TreeMap<>();
    int sequence = 0;
    for (; record(partition).chain().size() < 3; sequence++) {
      String value = "record " + sequence + "x".repeat(1_000);
      acked(append(eventually(() -> leader(partition)), TestBatches.of(7, sequence, value)));
      expected.put((long) sequence, value);
    }
    for (int copies : List.of(3, 1)) {
      assertThat(
              submit(
                  any(), new MetadataCommand.AlterTopicConfigs(topic.id(), -1, List.of(), copies)))
          .isInstanceOf(CommandResult.Applied.class);
      eventually(() -> copies(partition).allMatch(size -> size == copies) ? partition : null);
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
      sequence++;
      assertThat(recordsOf(eventually(() -> leader(partition)), 0))
          .containsExactlyEntriesOf(expected);
    }
  }

  private Stream<Integer> copies(PartitionId partition) {
    return record(partition).chain().stream()
        .map(
            segment ->
                segment.state() instanceof SegmentState.Sealed sealed
                    ? sealed.replicas().size()
                    : segment.replicas().size());
  }

  /// Without an operator: nothing is lost with the disk.
  @Test
  @Tag("full")
  void aWipedNodeIsReplacedAndFilledAgain() throws Exception {
    String impatient = "floe.metadata.replace-wiped-after = 2 s";
    startThree(impatient);
    TopicRecord topic = create("t", 1, Map.of());
    PartitionId partition = new PartitionId(topic.id(), 0);
    SortedMap<Long, String> expected = new TreeMap<>();
    for (int sequence = 0; sequence < 20; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    int wiped = last(partition).writer().node().value();
    Objects.requireNonNull(nodes.remove(wiped)).close();
    deleteTree(dir.resolve("n" + wiped));
    CompletableFuture<FloeNode> returning = startLater(wiped, impatient);
    for (int sequence = 20; sequence < 40; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    nodes.put(wiped, returning.join());
    eventually(
        () ->
            record(partition).chain().stream()
                    .allMatch(
                        segment ->
                            (segment.state() instanceof SegmentState.Sealed sealed
                                        ? sealed.replicas()
                                        : segment.replicas())
                                    .size()
                                == 3)
                ? partition
                : null);
    assertThat(recordsOf(eventually(() -> leader(partition)), 0))
        .containsExactlyEntriesOf(expected);
  }

  /// Bytes of segments are given back by every node, also by one that was down meanwhile.
  @Test
  void whatGoesByRetentionGoesFromEveryNode() throws Exception {
    String looksOften = "floe.retention.check-interval = 200 ms";
    startThree(looksOften);
    TopicRecord topic = create("t", 1, Map.of("segment.bytes", "16384", "retention.ms", "3600000"));
    PartitionId partition = new PartitionId(topic.id(), 0);
    SegmentRecord first = onThree(partition);
    for (int i = 0; i < 60; i++) {
      acked(append(eventually(() -> leader(partition)), TestBatches.of(7, i, "x".repeat(1_000))));
    }
    assertThat(record(partition).chain()).hasSizeGreaterThan(3);
    List<SegmentId> before = record(partition).chain().stream().map(SegmentRecord::id).toList();
    int down =
        first.replicas().stream()
            .map(ReplicaId::node)
            .filter(node -> !node.equals(last(partition).writer().node()))
            .findFirst()
            .orElseThrow()
            .value();
    eventually(() -> holdsAny(down, before) ? before : null);
    Objects.requireNonNull(nodes.remove(down)).close();
    assertThat(
            submit(
                any(),
                new MetadataCommand.AlterTopicConfigs(
                    topic.id(),
                    -1,
                    List.of(new MetadataCommand.ConfigChange("retention.ms", "1")))))
        .isInstanceOf(CommandResult.Applied.class);
    eventually(
        () -> {
          PartitionLog log = leader(partition);
          return log != null && log.logStartOffset() >= 60 ? log : null;
        });
    for (int id : nodes.keySet()) {
      eventually(() -> holdsAny(id, before) ? null : before);
    }
    assertThat(holdsAny(down, before)).as("its disk still has them").isTrue();
    nodes.put(down, startLater(down, looksOften).join());
    eventually(() -> holdsAny(down, before) ? null : before);
    // And the log goes on, with its producer.
    PartitionLog log = eventually(() -> leader(partition));
    assertThat(append(log, TestBatches.of(7, 59, "x".repeat(1_000))).get(60, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            AppendResult.Acked.class, again -> assertThat(again.isDuplicate()).isTrue());
    assertThat(appendSomewhere(partition, 60)).isEqualTo(60);
  }

  private boolean holdsAny(int node, List<SegmentId> segments) {
    try (Stream<Path> files = Files.walk(dir.resolve("n" + node))) {
      return files
          .map(file -> file.getFileName().toString())
          .anyMatch(name -> segments.stream().anyMatch(segment -> name.equals(segment + ".log")));
    } catch (IOException | UncheckedIOException walkedWhileTheyWent) {
      return true;
    }
  }

  @Test
  void copiesAreReadUpToWhatIsCommitted() throws Exception {
    startThree("");
    TopicRecord topic = create("t", 1, Map.of("segment.bytes", "10240"));
    PartitionId partition = new PartitionId(topic.id(), 0);
    onThree(partition);
    SortedMap<Long, String> expected = new TreeMap<>();
    int sequence = 0;
    for (; sequence < 40; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    NodeId writer = last(partition).writer().node();
    assertThat(node(writer).log().log().replica(Caller.ANONYMOUS, partition))
        .as("the writer has no other copy")
        .isNull();
    List<NodeId> others = new ArrayList<>();
    nodes.values().forEach(node -> others.add(node.nodeId()));
    others.remove(writer);
    PartitionLog written =
        Objects.requireNonNull(node(writer).log().log().partition(Caller.ANONYMOUS, partition));
    assertThat(eventually(() -> written.holders(39).size() == 2 ? written.holders(39) : null))
        .containsExactlyInAnyOrderElementsOf(others);
    assertThat(written.holders(40)).as("nobody has what is not there").isEmpty();
    for (NodeId other : others) {
      PartitionLog copy =
          Objects.requireNonNull(node(other).log().log().replica(Caller.ANONYMOUS, partition))
              .log();
      eventually(() -> copy.highWatermark() == 40 ? copy : null);
      assertThat(recordsOf(copy, 0)).containsExactlyEntriesOf(expected);
      assertThat(copy.epoch()).isEqualTo(last(partition).epoch());
      assertThat(append(copy, TestBatches.of("not here")).get(60, TimeUnit.SECONDS))
          .isInstanceOf(AppendResult.Refused.class);
    }
    // Whoever waits at the end of a copy is woken by what is committed next.
    PartitionLog copy =
        Objects.requireNonNull(
                node(others.getFirst()).log().log().replica(Caller.ANONYMOUS, partition))
            .log();
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    try (PartitionLog.Wait _ = copy.awaitBeyond(40, () -> woken.complete(true))) {
      assertThat(woken.isDone()).isFalse();
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
      woken.get(60, TimeUnit.SECONDS);
    }
    assertThat(recordsOf(copy, 0)).containsExactlyEntriesOf(expected);
    // It follows the chain over rolls, and what takes the disk is known.
    sequence++;
    for (; sequence < 300; sequence++) {
      expected.put(appendSomewhere(partition, sequence), "record " + sequence);
    }
    assertThat(record(partition).chain().size()).isGreaterThan(1);
    eventually(() -> copy.highWatermark() == 300 ? copy : null);
    assertThat(recordsOf(copy, 0)).containsExactlyEntriesOf(expected);
    for (FloeNode node : nodes.values()) {
      long bytes =
          node
              .log()
              .admin()
              .storeUsage(Caller.ANONYMOUS)
              .toCompletableFuture()
              .join()
              .getFirst()
              .segmentBytes()
              .values()
              .stream()
              .mapToLong(b -> b)
              .sum();
      assertThat(bytes).isBetween(300 * 70L, 300 * 300L);
    }
    assertThat(submit(any(), new MetadataCommand.DeleteTopic(topic.id())))
        .isInstanceOf(CommandResult.Applied.class);
    eventually(
        () ->
            node(others.getFirst()).log().log().replica(Caller.ANONYMOUS, partition) == null
                ? partition
                : null);
    assertThat(copy.read(0, 1 << 20).join()).isInstanceOf(LogRead.Failed.class);
    everyNodeHearsWhichCopyIsBehind();
  }

  /// Its writer knows, and any node may be asked.
  private void everyNodeHearsWhichCopyIsBehind() throws Exception {
    PartitionId partition = new PartitionId(create("quiet", 1, Map.of()).id(), 0);
    SegmentRecord written = onThree(partition);
    appendSomewhere(partition, 0);
    List<NodeId> followers =
        written.replicas().stream()
            .map(ReplicaId::node)
            .filter(node -> !node.equals(written.writer().node()))
            .toList();
    NodeId stopped = followers.get(0);
    FloeNode asked = node(followers.get(1));
    Objects.requireNonNull(nodes.remove(stopped.value())).close();
    appendSomewhere(partition, 1);
    eventually(
        () ->
            asked.log().admin().isLagging(Caller.ANONYMOUS, last(partition), stopped)
                ? partition
                : null);
    assertThat(asked.log().admin().isLagging(Caller.ANONYMOUS, last(partition), asked.nodeId()))
        .isFalse();
    // A health check also calls a node silent that takes a second to answer it.
    eventually(
        () ->
            asked
                    .log()
                    .admin()
                    .health(Caller.ANONYMOUS)
                    .toCompletableFuture()
                    .join()
                    .findings()
                    .stream()
                    .noneMatch(
                        finding ->
                            finding.kind().equals("NODE_SILENT")
                                && finding.nodes().contains(written.writer().node()))
                ? partition
                : null);
    nodes.put(stopped.value(), startLater(stopped.value(), "").join());
    eventually(
        () ->
            asked.log().admin().isLagging(Caller.ANONYMOUS, last(partition), stopped)
                ? null
                : partition);
  }

  private FloeNode node(NodeId id) {
    return Objects.requireNonNull(nodes.get(id.value()));
  }
}
