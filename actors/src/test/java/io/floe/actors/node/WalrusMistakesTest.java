package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Ways in which another log (Walrus, a distributed log of segments under a leader) loses what it
/// acknowledged when segments roll, by the numbers under which they were found there. Three whole
/// nodes each.
@Execution(ExecutionMode.CONCURRENT)
class WalrusMistakesTest {
  private static final int WRITERS = 16;
  private static final int RECORDS_OF_A_WRITER = 40;

  private static final String QUIET = "floe.replication.scrub-interval = 0 s";

  @TempDir Path dir;
  private ThreeNodes cluster = new ThreeNodes(Path.of("unused"));

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SortedMap<Long, String> delivered(PartitionId partition) throws Exception {
    return TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0);
  }

  /// Rolls while 16 clients write: there, a write that lands after the count for the seal was taken
  /// is acknowledged and never delivered.
  @Test
  @Tag("full")
  void b9EverythingAcknowledgedAroundARollIsDelivered() throws Exception {
    cluster = ThreeNodes.start(dir, "");
    PartitionId partition = cluster.create("t", 3, Map.of("segment.bytes", "1024"));
    ConcurrentSkipListMap<Long, String> acknowledged = new ConcurrentSkipListMap<>();
    List<Future<?>> writers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
      for (int writer = 1; writer <= WRITERS; writer++) {
        long producer = writer;
        writers.add(
            threads.submit(
                () -> {
                  for (int i = 0; i < RECORDS_OF_A_WRITER; i++) {
                    String value = producer + "." + i + " " + "x".repeat(80);
                    acknowledged.put(cluster.append(partition, producer, i, value), value);
                  }
                  return null;
                }));
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
    assertThat(acknowledged).hasSize(WRITERS * RECORDS_OF_A_WRITER);
    assertThat(delivered(partition)).isEqualTo(acknowledged);
    PartitionRecord chain = cluster.record(partition);
    assertThat(chain.chain()).as("it did roll").hasSizeGreaterThan(20);
    long next = 0;
    for (SegmentRecord segment : chain.chain()) {
      assertThat(segment.baseOffset()).isEqualTo(next);
      next = segment.state() instanceof SegmentState.Sealed sealed ? sealed.endOffset() : next;
    }
  }

  /// The same roll proposed again and again: there, each seals the next segment with the count of
  /// the one before.
  @Test
  @Tag("full")
  void b10ARollThatIsProposedAgainChangesNothing() throws Exception {
    cluster = ThreeNodes.start(dir, "");
    PartitionId partition = cluster.create("t", 3, Map.of("segment.bytes", "1024"));
    for (int i = 0; i < 20; i++) {
      cluster.append(partition, 7, i, i + " " + "x".repeat(150));
    }
    SegmentRecord first = cluster.firstSealed(partition, 2);
    SegmentState.Sealed sealed = (SegmentState.Sealed) first.state();
    SegmentRecord successor = cluster.record(partition).chain().get(1);
    SealAndOpenItem again =
        new SealAndOpenItem(
            partition,
            first.id(),
            0,
            sealed.endOffset(),
            sealed.digest(),
            false,
            sealed.replicas(),
            true,
            successor.writer(),
            successor.replicas(),
            successor.ackQuorum());
    PartitionRecord before = cluster.record(partition);
    for (FloeNode node : cluster.nodes.values()) {
      CommandResult result = TestNode.submit(node, new MetadataCommand.SealAndOpen(List.of(again)));
      assertThat(result).isNotNull();
    }
    PartitionRecord after = cluster.record(partition);
    assertThat(ends(after)).startsWith(ends(before).toArray(String[]::new));
    cluster.append(partition, 7, 20, "goes on");
    assertThat(delivered(partition)).hasSize(21);
  }

  /// Where each sealed segment is, in order; the copies may become more meanwhile.
  private static List<String> ends(PartitionRecord partition) {
    List<String> ends = new ArrayList<>();
    for (SegmentRecord segment : partition.chain()) {
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        ends.add(segment.id() + " [" + segment.baseOffset() + ", " + sealed.endOffset() + ")");
      }
    }
    return ends;
  }

  /// Some records, a restart of everything, more records up to the limit of a segment: there, what
  /// came before the restart is not counted, and the last ones are not delivered.
  @Test
  @Tag("full")
  void b11ARestartForgetsNoRecordOfTheOpenSegment() throws Exception {
    cluster = ThreeNodes.start(dir, "");
    PartitionId partition = cluster.create("t", 3, Map.of("segment.bytes", "2048"));
    TreeMap<Long, String> acknowledged = new TreeMap<>();
    for (int i = 0; i < 5; i++) {
      String value = "before " + i + " " + "x".repeat(100);
      acknowledged.put(cluster.append(partition, 7, i, value), value);
    }
    List<Integer> ids = List.copyOf(cluster.nodes.keySet());
    cluster.close();
    cluster.nodes.clear();
    var starting = ids.stream().map(id -> cluster.startLater(id, "")).toList();
    for (int i = 0; i < ids.size(); i++) {
      cluster.nodes.put(ids.get(i), starting.get(i).join());
    }
    for (int i = 5; i < 25; i++) {
      String value = "after " + i + " " + "x".repeat(100);
      acknowledged.put(cluster.append(partition, 7, i, value), value);
    }
    assertThat(delivered(partition)).isEqualTo(acknowledged);
  }

  /// The first record of a new cluster, in its first moments: there, the founding rolls the topic
  /// with a count of zero, and the record is gone.
  @Test
  @Tag("full")
  void b12TheFirstRecordOfANewClusterStays() throws Exception {
    cluster = ThreeNodes.start(dir, "");
    PartitionId partition = cluster.create("logs", 3, Map.of());
    long offset = cluster.append(partition, 7, 0, "a");
    assertThat(offset).isZero();
    // Whatever a new cluster has to settle (voters, copies, leaders) is settled in these seconds.
    for (int i = 0; i < 10; i++) {
      assertThat(delivered(partition)).isEqualTo(Map.of(0L, "a"));
      Thread.sleep(500);
    }
  }

  /// The copy that is asked is not there any more: there, an answer without records counts as the
  /// end of the segment, and the reader is taken to the next one.
  @Test
  @Tag("full")
  void b17AReaderIsNeverTakenPastRecordsThatACopyDoesNotHave() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = cluster.create("t", 3, Map.of("segment.bytes", "2048"));
    TreeMap<Long, String> acknowledged = new TreeMap<>();
    for (int i = 0; i < 40; i++) {
      String value = i + " " + "x".repeat(100);
      acknowledged.put(cluster.append(partition, 7, i, value), value);
    }
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int leader = cluster.last(partition).writer().node().value();
    int victim = leader % 3 + 1;
    Path file = eventually(() -> cluster.copy(victim, first.id())).file();
    cluster.stop(victim);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100));
    cluster.restart(victim, QUIET);
    // Now it is asked.
    eventually(
        () -> {
          SegmentRecord last = cluster.last(partition);
          if (last.writer().node().value() != victim) {
            Objects.requireNonNull(cluster.nodes.get(last.writer().node().value()))
                .log()
                .admin()
                .moveLeader(Caller.ANONYMOUS, partition, last.id(), new NodeId(victim), false);
            return null;
          }
          return last;
        });
    FloeNode asked = Objects.requireNonNull(cluster.nodes.get(victim));
    PartitionLog log = eventually(() -> asked.log().log().partition(Caller.ANONYMOUS, partition));
    assertThat(TestNode.recordsOf(log, 0)).isEqualTo(acknowledged);
  }
}
