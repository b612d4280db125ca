package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.floe.actors.node.ClusterRecovery.Request;
import io.floe.actors.node.ClusterRecovery.Stage;
import io.floe.api.Caller;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.FenceRequest;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Recoveries of real data directories. The cluster is one node that has lost its metadata log, and
/// whose backup is older than its store.
@Tag("full")
class ClusterRecoveryTest {
  private static final long PRODUCER = 7;
  private static final Map<String, byte[]> REPORT = Map.of("report.txt", new byte[] {1});

  @TempDir static Path original;
  private static PartitionId orders;
  private static List<SegmentRecord> chain;

  @TempDir Path work;

  /// Segment 0 of `orders` is in the backup and has offsets 0 to 2. Segment 1 has 3 to 5 and is
  /// open.
  @BeforeAll
  static void loseTheLog() throws Exception {
    NodeSettings settings =
        TestNode.settings(original.resolve("data"), "floe.metadata.initial-feature-level = 1");
    try (FloeNode node = FloeNode.start(settings)) {
      orders = new PartitionId(TestNode.createTopic(node, "orders", 1, Map.of()).id(), 0);
      append(node, 0, 3);
      Optional<MetadataBackup> backup =
          node.log().admin().backupMetadata(Caller.ANONYMOUS).toCompletableFuture().join();
      Files.write(original.resolve("backup"), backup.orElseThrow().encode());
    }
    try (FloeNode node = FloeNode.start(settings)) {
      append(node, 3, 6);
      TestNode.createTopic(node, "late", 1, Map.of());
      TestNode.acked(TestNode.append(TestNode.partition(node, "late", 0), "after the backup"));
      chain = TestNode.topic(node, "orders").partitions().getFirst().chain();
      Path footer = new StoreLayout(original.resolve("data/store")).footer(chain.getFirst().id());
      ThreeNodes.eventually(() -> Files.exists(footer) ? footer : null);
    }
    DurableFiles.copyContents(original.resolve("data/metadata"), original.resolve("log"));
    DurableFiles.deleteContents(original.resolve("data/metadata"));
  }

  @BeforeEach
  void copy() throws IOException {
    DurableFiles.copyContents(original, work);
  }

  private static void append(FloeNode node, int from, int to) throws Exception {
    for (int sequence = from; sequence < to; sequence++) {
      append(node, sequence);
    }
  }

  private static long append(FloeNode node, int sequence) throws Exception {
    PartitionLog log = TestNode.partition(node, "orders", 0);
    return TestNode.acked(TestNode.append(log, TestBatches.of(PRODUCER, sequence, "r" + sequence)));
  }

  private Path data() {
    return work.resolve("data");
  }

  private Request request() {
    return new Request(
        List.of(data()), null, List.of(), work.resolve("backup"), null, "fire", true, false);
  }

  private Request withPlan(Path plan) {
    return new Request(List.of(data()), null, List.of(), null, plan, "", true, false);
  }

  private static RecoveryReport recover(Request request, Consumer<String> progress)
      throws RecoveryException {
    try (ClusterRecovery recovery = ClusterRecovery.prepare(request, progress)) {
      recovery.apply(REPORT);
      return recovery.report();
    }
  }

  private static RecoveryReport recover(Request request) throws RecoveryException {
    return recover(request, _ -> {});
  }

  private FloeNode start() throws NodeStartException {
    return FloeNode.start(TestNode.settings(data(), ""));
  }

  private static SortedMap<Long, String> records(FloeNode node, long from) throws Exception {
    return TestNode.recordsOf(TestNode.partition(node, "orders", 0), from);
  }

  private Path quarantined(RecoveryReport report, Cause cause) {
    Quarantined replica =
        report.quarantined().stream()
            .filter(each -> each.cause() == cause)
            .findFirst()
            .orElseThrow();
    return data()
        .resolve("recovery/" + report.clusterId() + "/quarantine/" + replica.segment() + ".log");
  }

  @Test
  void finishesAfterACrashBeforeEachStep() throws Exception {
    for (String step :
        List.of(
            "saving the previous",
            "removing",
            "quarantining",
            "writing the identity",
            "writing the new",
            "writing the report")) {
      assertThatThrownBy(
              () ->
                  recover(
                      request(),
                      begun -> {
                        if (begun.startsWith(step)) {
                          throw new IllegalStateException("crash");
                        }
                      }))
          .hasMessage("crash");
      assertThatThrownBy(this::start).hasMessageContaining("was interrupted");
    }
    RecoveryReport report = recover(request(), _ -> {});
    Request again = new Request(List.of(data()), null, List.of(), null, null, "other", true, false);
    try (ClusterRecovery twice = ClusterRecovery.prepare(again, _ -> {})) {
      assertThat(twice.stage()).isEqualTo(Stage.APPLIED);
      assertThat(twice.report()).isEqualTo(report);
    }
    assertThat(recover(request()))
        .as("the same command, with its outdated backup")
        .isEqualTo(report);

    try (FloeNode node = start()) {
      assertThat(node.clusterId()).isEqualTo(report.clusterId());
      assertThat(node.log().log().metadata().featureLevel()).isEqualTo(FeatureLevel.INITIAL);
      assertThat(append(node, 5)).as("a retry from before the loss").isEqualTo(5);
      long next = append(node, 6);
      assertThat(next).isEqualTo(report.partitions().getFirst().nextOffset());
      assertThat(records(node, 0).keySet()).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, next);
      assertThatThrownBy(() -> recover(again)).hasMessageContaining("stop its node first");
    }
    assertThat(quarantined(report, Cause.UNKNOWN_TOPIC))
        .content(StandardCharsets.ISO_8859_1)
        .contains("after the backup");
    assertThatThrownBy(() -> recover(again)).hasMessageContaining("needs no recovery");
    assertThatThrownBy(() -> recover(request())).hasMessageContaining("foreign or outdated");
  }

  @Test
  void keepsRewritesThatAreNewerThanTheBackupAndCompactsOn(@TempDir Path dir) throws Exception {
    Path data = dir.resolve("data");
    NodeSettings settings = TestNode.settings(data, "floe.compaction.delete-delay = 1 h");
    PartitionId table;
    try (FloeNode node = FloeNode.start(settings)) {
      table =
          new PartitionId(
              TestNode.createTopic(node, "table", 1, CompactedTopics.ON_REQUEST).id(), 0);
      Optional<MetadataBackup> backup =
          node.log().admin().backupMetadata(Caller.ANONYMOUS).toCompletableFuture().join();
      Files.write(dir.resolve("backup"), backup.orElseThrow().encode());
      int sequence = 0;
      for (String record : List.of("a=1", "b=1", "a=2", "c=1", "b")) {
        CompactedTopics.append(
            () -> TestNode.partition(node, "table", 0), PRODUCER, sequence++, record);
        if (sequence >= 3) {
          CompactedTopics.compact(node, table);
        }
      }
    }
    DurableFiles.deleteContents(data.resolve("metadata"));

    RecoveryReport report =
        recover(
            new Request(
                List.of(data), null, List.of(), dir.resolve("backup"), null, "fire", true, false));

    assertThat(report.quarantined()).isNotEmpty().allMatch(each -> each.cause() == Cause.REPLACED);
    try (FloeNode node = FloeNode.start(settings)) {
      Supplier<@Nullable PartitionLog> log = () -> TestNode.partition(node, "table", 0);
      long offset = CompactedTopics.append(log, PRODUCER, 5, "a=3");
      assertThat(CompactedTopics.records(log))
          .containsExactly("2:a=2", "3:c=1", "4:b", offset + ":a=3");
      CompactedTopics.compact(node, table);
      CompactedTopics.await(
          () -> CompactedTopics.records(log).equals(List.of("3:c=1", "4:b", offset + ":a=3")));
    }
  }

  @Test
  void restoresABackupIntoANewDirectory() throws Exception {
    Path fresh = work.resolve("new");
    Path backup = work.resolve("backup");
    ClusterRecovery.prepare(
            new Request(List.of(fresh), 4, List.of(), backup, null, "fire", true, true), _ -> {})
        .close();
    assertThat(fresh).as("after a dry run").doesNotExist();

    RecoveryReport report =
        recover(new Request(List.of(fresh), 4, List.of(), backup, null, "fire", true, false));

    try (FloeNode node = FloeNode.start(TestNode.settings(fresh, ""))) {
      assertThat(node.nodeId().value()).isEqualTo(4);
      assertThat(append(node, 0)).isEqualTo(report.partitions().getFirst().nextOffset());
    }
  }

  @Test
  void savesATailBeforeItIsCutAndReportsDamage() throws Exception {
    // A segment that begins within the open one, as after a seal that this node missed.
    SegmentSpec later = new SegmentSpec(new SegmentId(50), orders, 5, 50, false);
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(data().resolve("store")))) {
      store.fence(List.of(new FenceRequest(later, 1, new byte[0]))).toCompletableFuture().join();
    }
    Path first = new StoreLayout(data().resolve("store")).log(chain.getFirst().id());
    byte[] bytes = Files.readAllBytes(first);
    bytes[bytes.length - 2] ^= 1;
    Files.write(first, bytes);

    RecoveryReport report = recover(request());

    assertThat(report.partitions().getFirst().ranges())
        .startsWith(
            new RecoveryReport.Range(Risk.DAMAGED, 2, 3),
            new RecoveryReport.Range(Risk.UNCONFIRMED, 3, 5));
    try (FloeNode node = start()) {
      assertThat(records(node, 3)).containsExactly(entry(3L, "r3"), entry(4L, "r4"));
      Path footer = new StoreLayout(data().resolve("store")).footer(chain.get(1).id());
      ThreeNodes.eventually(() -> Files.exists(footer) ? footer : null);
    }
    assertThat(quarantined(report, Cause.TAIL_SUPERSEDED))
        .content(StandardCharsets.ISO_8859_1)
        .contains("r5");
  }

  @Test
  void refusesAPlanForADirectoryThatHasChanged() throws Exception {
    Path plan = work.resolve("plan");
    try (ClusterRecovery recovery = ClusterRecovery.prepare(request(), _ -> {})) {
      recovery.savePlan(plan);
    }
    DurableFiles.deleteContents(data().resolve("metadata"));
    DurableFiles.copyContents(work.resolve("log"), data().resolve("metadata"));
    try (FloeNode node = start()) {
      append(node, 6);
    }

    assertThatThrownBy(() -> recover(withPlan(plan))).hasMessageContaining("has changed since");
  }

  @Test
  void refusesWrongFilesAndDirectories() throws Exception {
    assertThatThrownBy(() -> recover(withPlan(work.resolve("backup"))))
        .hasMessageEndingWith("backup: not a Floe recovery plan");
    assertThatThrownBy(() -> recover(withPlan(work.resolve("absent"))))
        .hasMessageEndingWith("absent: no such file or directory");
    assertThatThrownBy(
            () -> ClusterRecovery.saveInventory(work, work.resolve("inventory"), true, _ -> {}))
        .hasMessageContaining("is not a node's data directory");

    DurableFiles.copyContents(work.resolve("log"), data().resolve("metadata"));
    try (Stream<Path> files = Files.list(data().resolve("metadata"))) {
      Path log =
          files.filter(file -> file.toString().endsWith(".log")).sorted().findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(log);
      Arrays.fill(bytes, 8_192, 16_384, (byte) 0x55);
      Files.write(log, bytes);
    }
    assertThatThrownBy(() -> recover(request()))
        .hasMessageContaining("the metadata log of node 1 cannot be read");

    Files.write(
        work.resolve("backup"),
        new MetadataBackup("c", 0, 1, 1, 0, 0, 0, new byte[] {99}).encode());
    assertThatThrownBy(() -> recover(request()))
        .hasMessageContaining("this release cannot read its metadata");
    assertThat(data().resolve("recovery")).doesNotExist();
  }
}
