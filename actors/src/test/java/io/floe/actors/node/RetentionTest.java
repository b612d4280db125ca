package io.floe.actors.node;

import static io.floe.actors.node.TestNode.acked;
import static io.floe.actors.node.TestNode.append;
import static io.floe.actors.node.TestNode.createTopic;
import static io.floe.actors.node.TestNode.partition;
import static io.floe.actors.node.TestNode.recordsOf;
import static io.floe.actors.node.TestNode.submit;
import static io.floe.actors.node.TestNode.topic;
import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicNames;
import io.floe.testsupport.disk.DirectoryContents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a whole node lets go of, with its real store.
class RetentionTest {
  private static final String LOOKS_OFTEN = "floe.retention.check-interval = 200 ms";
  private static final String HOUR = "3600000";
  private static final long TWO_HOURS = 7_200_000;

  @TempDir Path dir;

  private FloeNode start() throws NodeStartException {
    return FloeNode.start(TestNode.settings(dir, LOOKS_OFTEN));
  }

  private List<Path> logFiles() {
    return DirectoryContents.files(dir).stream()
        .filter(file -> file.toString().matches(".*/segments/[^/]+/[^/]+\\.log"))
        .toList();
  }

  private boolean hasLogFiles(int most) {
    return logFiles().size() <= most;
  }

  private static PartitionRecord record(FloeNode node) {
    return topic(node, "t").partitions().get(0);
  }

  private static long appendOld(PartitionLog partition, int sequence) throws Exception {
    return acked(append(partition, TestBatches.old(7, sequence, "x".repeat(1_000), TWO_HOURS)));
  }

  private static TrimResult delete(FloeNode node, PartitionLog partition, long below)
      throws Exception {
    Map<PartitionId, TrimResult> results =
        node.log()
            .admin()
            .deleteRecords(Caller.NODE, Map.of(partition.id(), below))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);
    return Objects.requireNonNull(results.get(partition.id()));
  }

  @Test
  void oldSegmentsGoAndTheirFilesToo() throws Exception {
    long start;
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384", "retention.ms", "-1"));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 100; i++) {
        appendOld(partition, i);
      }
      long young = acked(append(partition, "young"));
      // Only now: a check that saw old records alone would roll the segment under the young one.
      submit(
          node,
          new MetadataCommand.AlterTopicConfigs(
              topic(node, "t").id(),
              -1,
              List.of(new MetadataCommand.ConfigChange("retention.ms", HOUR))));
      eventually(() -> record(node).chain().size() == 1);
      eventually(() -> partition.logStartOffset() == record(node).last().baseOffset());
      start = partition.logStartOffset();
      assertThat(start).isGreaterThan(80).isLessThanOrEqualTo(young);
      assertThat(partition.read(0, 1 << 20).join())
          .isInstanceOfSatisfying(
              LogRead.OutOfRange.class,
              outside -> assertThat(outside.logStartOffset()).isEqualTo(start));
      assertThat(recordsOf(partition, start)).containsEntry(young, "young");
      assertThat(append(partition, "more").get(60, TimeUnit.SECONDS))
          .isEqualTo(new AppendResult.Acked(young + 1, start, false));
      eventually(() -> hasLogFiles(1));
    }
    try (FloeNode node = start()) {
      assertThat(partition(node, "t", 0).logStartOffset()).isEqualTo(start);
    }
  }

  /// What a busy partition deletes at one end is written again at the other.
  @Test
  void aBusyPartitionWritesTheFilesAgainThatItDeletes() throws Exception {
    assertThat(ConfigFactory.load().getBytes("floe.store.hot-file-bytes"))
        .asString()
        .isEqualTo(TopicConfigs.SEGMENT_BYTES.defaultValue());
    String sizes = "\nfloe.store.hot-file-bytes = 16 KiB";
    try (FloeNode node = FloeNode.start(TestNode.settings(dir, LOOKS_OFTEN + sizes))) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384"));
      PartitionLog partition = partition(node, "t", 0);
      int sequence = 0;
      while (record(node).chain().size() < 5) {
        appendOld(partition, sequence++);
      }
      Set<Object> first = new HashSet<>();
      for (Path file : logFiles()) {
        first.add(fileKey(file));
      }
      assertThat(delete(node, partition, record(node).last().baseOffset()))
          .isInstanceOf(TrimResult.Trimmed.class);
      eventually(() -> hasLogFiles(1));
      while (record(node).chain().size() < 3) {
        appendOld(partition, sequence++);
      }
      Path last = logFiles().stream().max(Comparator.comparing(Path::toString)).orElseThrow();
      assertThat(first).contains(fileKey(last));
    }
  }

  private static Object fileKey(Path file) throws IOException {
    return Objects.requireNonNull(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
  }

  @Test
  void theLastRecordsOfAQuietTopicGoAndItsProducersAreStillKnown() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("retention.ms", HOUR));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 3; i++) {
        appendOld(partition, i);
      }
      eventually(() -> partition.logStartOffset() == 3 && record(node).chain().size() == 1);
      eventually(() -> hasLogFiles(0));
      assertThat(record(node).producersAtStart()).isNotNull();
      assertKnown(partition);
    }
    // Now nothing but the metadata knows them.
    for (int life = 0; life < 2; life++) {
      try (FloeNode node = start()) {
        PartitionLog partition = partition(node, "t", 0);
        assertThat(partition.logStartOffset()).isEqualTo(3);
        assertKnown(partition);
      }
    }
  }

  private static void assertKnown(PartitionLog partition) throws Exception {
    assertThat(
            append(partition, TestBatches.old(7, 2, "x".repeat(1_000), TWO_HOURS))
                .get(60, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            AppendResult.Acked.class,
            acked -> {
              assertThat(acked.isDuplicate()).isTrue();
              assertThat(acked.baseOffset()).isEqualTo(2);
            });
    assertThat(append(partition, TestBatches.of(7, 9, "gap")).get(60, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            AppendResult.Refused.class,
            refused ->
                assertThat(refused.reason()).isEqualTo(AppendResult.Reason.OUT_OF_ORDER_SEQUENCE));
  }

  @Test
  void keepsAsManyBytesAsWished() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384", "retention.bytes", "40000"));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 100; i++) {
        acked(append(partition, "x".repeat(1_000)));
      }
      eventually(() -> record(node).chain().size() <= 4);
      eventually(() -> hasLogFiles(4));
      assertThat(recordsOf(partition, partition.logStartOffset()))
          .as("not less than was wished")
          .hasSizeGreaterThanOrEqualTo(38);
    }
  }

  @Test
  void changedSettingsCountAtOnce() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384", "retention.ms", "-1"));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 50; i++) {
        appendOld(partition, i);
      }
      LockSupport.parkNanos(1_000_000_000);
      assertThat(partition.logStartOffset()).as("kept for ever").isZero();
      submit(
          node,
          new MetadataCommand.AlterTopicConfigs(
              topic(node, "t").id(),
              -1,
              List.of(new MetadataCommand.ConfigChange("retention.ms", HOUR))));
      eventually(() -> partition.logStartOffset() == 50);
    }
  }

  @Test
  void compactedTopicsKeepEverything() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("cleanup.policy", "compact", "retention.ms", "1"));
      PartitionLog partition = partition(node, "t", 0);
      appendOld(partition, 0);
      LockSupport.parkNanos(1_000_000_000);
      assertThat(partition.logStartOffset()).isZero();
      assertThat(delete(node, partition, 1)).isInstanceOf(TrimResult.NotAllowed.class);
    }
  }

  @Test
  void theClusterCleansItsOwnTopicsThoughTheyAreCompacted() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, TopicNames.GROUP_OFFSETS, 1, Map.of("cleanup.policy", "compact"));
      PartitionLog partition = partition(node, TopicNames.GROUP_OFFSETS, 0);
      acked(append(partition, "a"));
      acked(append(partition, "b"));
      assertThat(delete(node, partition, 1)).isEqualTo(new TrimResult.Trimmed(1));
    }
  }

  @Test
  void deletesRecordsThatSomebodyDoesNotWant() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384"));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 40; i++) {
        acked(append(partition, "x".repeat(1_000)));
      }
      assertThat(delete(node, partition, 41)).isEqualTo(new TrimResult.OutOfRange(40));
      assertThat(delete(node, partition, -2)).isInstanceOf(TrimResult.OutOfRange.class);
      assertThat(delete(node, partition, 7)).isEqualTo(new TrimResult.Trimmed(7));
      assertThat(partition.logStartOffset()).as("inside a segment").isEqualTo(7);
      assertThat(record(node).chain().get(0).baseOffset()).isZero();
      assertThat(recordsOf(partition, 7)).hasSize(33);
      assertThat(partition.read(6, 100).join()).isInstanceOf(LogRead.OutOfRange.class);
      assertThat(delete(node, partition, 3)).as("no way back").isEqualTo(new TrimResult.Trimmed(7));
      assertThat(delete(node, partition, Admin.HIGH_WATERMARK))
          .isEqualTo(new TrimResult.Trimmed(40));
      assertThat(partition.logStartOffset()).isEqualTo(40);
      assertThat(acked(append(partition, "next"))).isEqualTo(40);
      assertThat(recordsOf(partition, 40)).containsOnlyKeys(40L);
      assertThat(delete(node, partition, Admin.HIGH_WATERMARK))
          .isEqualTo(new TrimResult.Trimmed(41));
      // What was written to goes as well, once all of it is unwanted.
      eventually(() -> hasLogFiles(0));
      assertThat(acked(append(partition, "after"))).isEqualTo(41);
    }
  }

  @Test
  void looksUpByTimeOnlyWhatIsKept() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of());
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 10; i++) {
        acked(append(partition, TestBatches.old(7, i, "r", i * 1_000L)));
      }
      assertThat(partition.maxTimestamp().join().orElseThrow().offset()).isZero();
      assertThat(delete(node, partition, 4)).isEqualTo(new TrimResult.Trimmed(4));
      assertThat(partition.firstAtOrAfter(0).join().orElseThrow().offset()).isEqualTo(4);
      assertThat(partition.maxTimestamp().join().orElseThrow().offset()).isEqualTo(4);
    }
  }

  @Test
  void refusesToDeleteWhatIsNotWrittenHere() throws Exception {
    try (FloeNode node = start()) {
      PartitionId unknown = new PartitionId(new TopicId(new UUID(1, 2)), 0);
      assertThat(
              node.log()
                  .admin()
                  .deleteRecords(Caller.NODE, Map.of(unknown, 1L))
                  .toCompletableFuture()
                  .get(60, TimeUnit.SECONDS))
          .containsEntry(unknown, new TrimResult.NotWriter());
    }
  }

  @Test
  void aReaderInFlightGetsItsBytesAndThenHearsThatTheyAreGone() throws Exception {
    try (FloeNode node = start()) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "16384", "retention.ms", "-1"));
      PartitionLog partition = partition(node, "t", 0);
      for (int i = 0; i < 40; i++) {
        acked(append(partition, "x".repeat(1_000)));
      }
      LogRead.Batches held = (LogRead.Batches) partition.read(0, 8_000).join();
      assertThat(delete(node, partition, 40)).isEqualTo(new TrimResult.Trimmed(40));
      try (var slice = held.slice()) {
        assertThat(slice.asBuffer().remaining()).isEqualTo(slice.sizeBytes());
      }
      assertThat(partition.read(held.nextOffset(), 8_000).join())
          .isInstanceOf(LogRead.OutOfRange.class);
    }
  }

  /// Without the files that wait half a minute to be used again; that they go, too, is shown by the
  /// tests of the store.
  @Test
  void aDeletedTopicsBytesAreFreed() throws Exception {
    String keepsNoFiles = LOOKS_OFTEN + "\nfloe.store.pool-files-max = 0";
    try (FloeNode node = FloeNode.start(TestNode.settings(dir, keepsNoFiles))) {
      createTopic(node, "t", 1, Map.of("segment.bytes", "50000000"));
      PartitionLog partition = partition(node, "t", 0);
      String large = "x".repeat(60_000);
      for (int i = 0; i < 700; i++) {
        var _ = append(partition, large).get(60, TimeUnit.SECONDS);
      }
      assertThat(bytes()).isGreaterThan(40_000_000);
      submit(node, new MetadataCommand.DeleteTopic(topic(node, "t").id()));
      eventually(() -> bytes() < 40_000_000);
    }
  }

  private long bytes() {
    try (Stream<Path> files = Files.walk(dir)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    } catch (IOException | UncheckedIOException walkedWhileTheyWent) {
      return Long.MAX_VALUE;
    }
  }
}
