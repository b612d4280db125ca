package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.OffsetRange;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.inspect.SegmentInspection.Report;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of copies that rot, and what operators may ask: on three nodes in one process.
@Execution(ExecutionMode.CONCURRENT)
class HealingNodesTest {
  private static final String QUIET = "floe.replication.scrub-interval = 0 s";

  @TempDir Path dir;
  private ThreeNodes cluster = new ThreeNodes(Path.of("unused"));

  @AfterEach
  void stop() {
    cluster.close();
  }

  /// A partition of which the first segment is sealed on three nodes.
  private PartitionId filled(Map<String, String> configs) throws Exception {
    PartitionId partition = cluster.createReplicated("t", 3, configs);
    for (int i = 0; i < 60; i++) {
      cluster.append(partition, 7, i, "x".repeat(500) + i);
    }
    return partition;
  }

  private static int other(SegmentRecord segment) {
    return segment.writer().node().value() % 3 + 1;
  }

  private Admin admin(int node) {
    return Objects.requireNonNull(cluster.nodes.get(node)).log().admin();
  }

  private VerificationReport verified(int node, String token) throws Exception {
    admin(node)
        .verifyReplicas(Caller.ANONYMOUS, token, null)
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
    return eventually(
        () ->
            admin(node).verifications(Caller.ANONYMOUS).toCompletableFuture().join().stream()
                .filter(report -> report.token().equals(token) && report.isDone())
                .findFirst()
                .orElse(null));
  }

  @Test
  @Tag("full")
  void damagedSealedCopyIsFoundByTheBackgroundScrubAndMadeAnew() throws Exception {
    cluster = ThreeNodes.start(dir, "floe.replication.scrub-interval = 3 s");
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int victim = other(first);
    int sound = first.writer().node().value();
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    double damagedBefore = NodeMetrics.sum(cluster.node(victim), Metric.SCRUB_DAMAGED_TOTAL);
    cluster.flip(victim, first.id());
    awaitAbove(victim, Metric.SCRUB_DAMAGED_TOTAL, damagedBefore);
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
  }

  @Test
  @Tag("full")
  void operatorSeesWhatIsDamagedOrMissingAndItIsMadeAnew() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int victim = other(first);
    int sound = first.writer().node().value();
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    eventually(() -> verifiedNow(victim).found().isEmpty() ? first : null);
    // One that was opened while a busy machine held the victim up has no copy there.
    eventually(() -> cluster.last(partition).replicas().size() == 3 ? first : null);
    double damagedBefore = NodeMetrics.sum(cluster.node(victim), Metric.SCRUB_DAMAGED_TOTAL);
    double repairedBefore = NodeMetrics.sum(cluster.node(victim), Metric.REPAIR_BYTES_TOTAL);
    cluster.flip(victim, first.id());
    VerificationReport report = verified(victim, "damaged");
    assertThat(report.total()).isPositive().isEqualTo(report.checked());
    assertThat(report.checkedBytes()).isPositive();
    assertThat(report.openSegments()).isEqualTo(1);
    assertThat(report.found())
        .extracting(ReplicaCheck::segment, ReplicaCheck::verdict)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(first.id(), ReplicaCheck.Verdict.DAMAGED));
    assertThat(report.found().getFirst().problem()).contains("offsets [0, ");
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    awaitAbove(victim, Metric.SCRUB_DAMAGED_TOTAL, damagedBefore);
    awaitAbove(victim, Metric.REPAIR_BYTES_TOTAL, repairedBefore + 10_000);
    // A look that met the copy while it was replaced could not verify it.
    eventually(() -> verifiedNow(victim).found().isEmpty() ? first : null);
    assertThat(verified(victim, "again").found()).isEmpty();
    assertThat(verified(victim, "again").checked()).as("asked for once").isPositive();
  }

  private void awaitAbove(int node, Metric metric, double bound) {
    eventually(() -> NodeMetrics.sum(cluster.node(node), metric) > bound ? metric : null);
  }

  private VerificationReport verifiedNow(int node) {
    try {
      return verified(node, "v" + System.nanoTime());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  @Tag("full")
  void copyThatWasLostUnderARunningMetadataIsMadeAnew() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int victim = other(first);
    int sound = first.writer().node().value();
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    Path file = Objects.requireNonNull(cluster.copy(victim, first.id())).file();
    cluster.stop(victim);
    Files.delete(file);
    cluster.restart(victim, QUIET);
    VerificationReport report = verified(victim, "lost");
    assertThat(report.checked()).as("verified right after the start").isPositive();
    // Startup also notices the missing file, and on a slow machine its repair can finish first.
    if (!cluster.areEqual(victim, sound, first.id())) {
      assertThat(report.found()).extracting(ReplicaCheck::segment).contains(first.id());
    }
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
  }

  /// Both copies that the damaged one may be made from are asked, the good one gives.
  @Test
  @Tag("full")
  void twoDamagedCopiesAreMadeAnewFromTheThird() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int sound = first.writer().node().value();
    List<Integer> damaged = List.of(sound % 3 + 1, (sound + 1) % 3 + 1);
    for (int node : damaged) {
      eventually(() -> cluster.areEqual(node, sound, first.id()) ? first : null);
    }
    for (int node : damaged) {
      cluster.flip(node, first.id());
    }
    for (int node : damaged) {
      verified(node, "two");
    }
    for (int node : damaged) {
      eventually(() -> cluster.areEqual(node, sound, first.id()) ? first : null);
    }
  }

  /// A copy of an open segment rots while its node is down: its recovery finds that, the writer
  /// goes on without it, and the copy is made anew once the segment is sealed.
  @Test
  @Tag("full")
  void openCopyThatRottedWhileItsNodeWasDownIsReplaced() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of());
    SegmentRecord open = cluster.last(partition);
    assertThat(open.state()).isInstanceOf(SegmentState.Open.class);
    int sound = open.writer().node().value();
    int victim = other(open);
    // The other two replicas are a quorum, so this one may lag.
    eventually(
        () -> {
          Report copy = cluster.copy(victim, open.id());
          return copy != null && copy.endOffset() > 0 ? copy : null;
        });
    cluster.stop(victim);
    cluster.flip(victim, open.id());
    cluster.restart(victim, QUIET);
    for (int i = 60; i < 80; i++) {
      cluster.append(partition, 7, i, "after " + i);
    }
    eventually(
        () ->
            cluster.record(partition).chain().getFirst().state() instanceof SegmentState.Sealed s
                ? s
                : null);
    eventually(() -> cluster.areEqual(victim, sound, open.id()) ? open : null);
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0)).hasSize(80);
  }

  /// The same with the copy of the writer: whoever seals it finds the records at the others.
  @Test
  @Tag("full")
  void openCopyOfTheWriterThatRottedIsSealedFromTheOthers() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of());
    SegmentRecord open = cluster.last(partition);
    int victim = open.writer().node().value();
    int sound = other(open);
    cluster.stop(victim);
    cluster.flip(victim, open.id());
    cluster.restart(victim, QUIET);
    for (int i = 60; i < 80; i++) {
      cluster.append(partition, 7, i, "after " + i);
    }
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0)).hasSize(80);
    eventually(() -> cluster.areEqual(victim, sound, open.id()) ? open : null);
  }

  /// Only two nodes run, and the follower's replica is damaged.
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Tag("full")
  void damagedOpenReplicaIsReplacedWithoutASpareNode(int replicationFactor) throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = cluster.createReplicated("t", replicationFactor, Map.of());
    SegmentRecord open = cluster.last(partition);
    int writer = open.writer().node().value();
    int follower =
        open.replicas().stream()
            .mapToInt(replica -> replica.node().value())
            .filter(node -> node != writer)
            .findFirst()
            .orElseThrow();
    cluster.stop(6 - writer - follower);
    for (int i = 0; i < 60; i++) {
      cluster.append(partition, 7, i, "x".repeat(500) + i);
    }
    SegmentId damaged = cluster.last(partition).id();

    cluster.stop(follower);
    cluster.flip(follower, damaged);
    cluster.restart(follower, QUIET);

    eventually(() -> cluster.last(partition).id().equals(damaged) ? null : damaged);
    assertThat(cluster.append(partition, 7, 60, "after the seal")).isEqualTo(60);
    eventually(() -> cluster.areEqual(follower, writer, damaged) ? damaged : null);
    assertThat((SegmentState.Sealed) cluster.firstSealed(partition, 2).state())
        .extracting(SegmentState.Sealed::revision)
        .as("the repair added the second replica")
        .isEqualTo(1);
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0)).hasSize(61);
  }

  /// The mark is the one that a torn last frame of the tail journal leaves.
  @Test
  @Tag("full")
  void segmentIsRolledForAFollowerInDoubt() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    cluster.awaitFormed();
    PartitionId partition = cluster.createReplicated("t", 3, Map.of());
    cluster.append(partition, 7, 0, "a");
    SegmentRecord open = cluster.last(partition);
    int writer = open.writer().node().value();
    int follower = ThreeNodes.othersThan(writer).getFirst();
    eventually(() -> cluster.copy(follower, open.id()));

    cluster.stop(follower);
    var doubt = new StoreMarks.Marks(new OffsetRange(1, 1 << 20), List.of());
    Files.write(
        new StoreLayout(cluster.dataDir(follower).resolve("store")).marks(),
        new StoreMarks(new TreeMap<>(Map.of(open.id(), doubt))).encode());
    cluster.append(partition, 7, 1, "b");
    cluster.restart(follower, QUIET);

    assertThat(cluster.firstSealed(partition, 3).id()).isEqualTo(open.id());
    assertThat(cluster.last(partition).epoch()).as("a roll").isEqualTo(open.epoch());
    assertThat(cluster.append(partition, 7, 2, "c")).isEqualTo(2);
  }

  /// A reader meets damage that a verification marked before it is repaired: it gets the records of
  /// another copy.
  @Test
  void readerOfADamagedCopyGetsTheRecordsOfAnother() throws Exception {
    cluster =
        ThreeNodes.start(dir, "floe.replication { scrub-interval = 0 s, repair-rate = 2 KiB }");
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int leader = cluster.last(partition).writer().node().value();
    int sound = leader % 3 + 1;
    eventually(() -> cluster.areEqual(leader, sound, first.id()) ? first : null);
    cluster.flip(leader, first.id());
    admin(leader)
        .verifyReplicas(Caller.ANONYMOUS, "x", null)
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
    eventually(
        () ->
            admin(leader)
                        .verifications(Caller.ANONYMOUS)
                        .toCompletableFuture()
                        .join()
                        .getFirst()
                        .foundCount()
                    > 0
                ? first
                : null);
    var log =
        Objects.requireNonNull(
            Objects.requireNonNull(cluster.nodes.get(leader))
                .log()
                .log()
                .partition(Caller.ANONYMOUS, partition));
    assertThat(log.read(0, 1 << 20).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(TestNode.recordsOf(log, 0)).hasSize(60);
  }

  /// Before anybody has looked at it, the reader's node notices by itself, and has it made anew.
  @Test
  @Tag("full")
  void readerOfACopyThatRottedUnnoticedGetsTheRecordsOfAnother() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int victim = first.writer().node().value();
    int sound = other(first);
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
    Map<Long, String> written = TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0);
    // What is in memory does not rot.
    cluster.stop(victim);
    cluster.flip(victim, first.id());
    cluster.restart(victim, QUIET);
    // A writer drops a move while it does not yet see the restarted node as live.
    eventually(
        () -> {
          SegmentRecord last = cluster.last(partition);
          int writer = last.writer().node().value();
          if (writer == victim) {
            return cluster.leader(partition);
          }
          admin(writer)
              .moveLeader(Caller.ANONYMOUS, partition, last.id(), new NodeId(victim), false);
          return null;
        });
    PartitionLog log = eventually(() -> cluster.leader(partition));
    assertThat(log.firstAtOrAfter(0).join().orElse(null))
        .extracting(PartitionLog.RecordPosition::offset)
        .isEqualTo(0L);
    assertThat(TestNode.recordsOf(log, 0)).hasSize(60).isEqualTo(written);
    eventually(() -> cluster.areEqual(victim, sound, first.id()) ? first : null);
  }

  @Test
  @Tag("full")
  void readerHearsWhatIsDamagedOnAllCopiesAndGoesOnBehindIt() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = filled(Map.of("segment.bytes", "16384"));
    SegmentRecord first = cluster.firstSealed(partition, 3);
    int writer = first.writer().node().value();
    for (int node = 1; node <= 3; node++) {
      int other = node;
      eventually(() -> cluster.areEqual(other, writer, first.id()) ? first : null);
    }
    for (int node = 1; node <= 3; node++) {
      cluster.stop(node);
      cluster.flip(node, first.id());
      cluster.restart(node, QUIET);
    }
    LogRead.Damaged damaged =
        eventually(
            () -> {
              PartitionLog log = cluster.leader(partition);
              return log != null && log.read(0, 1 << 20).join() instanceof LogRead.Damaged found
                  ? found
                  : null;
            });
    assertThat(damaged.nextOffset()).isEqualTo(1);
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 1)).hasSize(59);
  }

  /// Of a topic with single copies, whose beginning another node has. The node that lost them waits
  /// until then.
  @Test
  @Tag("full")
  void whatIsLostWithADiskIsGivenUpAndTheRestGoesOn() throws Exception {
    String impatient = QUIET + "\nfloe.metadata.replace-wiped-after = 1 s";
    cluster = ThreeNodes.start(dir, impatient);
    PartitionId partition = cluster.create("t", 1, Map.of("segment.bytes", "1024"));
    cluster.append(partition, 7, 0, "kept");
    SegmentRecord first = cluster.last(partition);
    int kept = first.writer().node().value();
    int lost = other(first);
    AdminResult early = forced(kept, partition, "why not");
    assertThat(early)
        .as("a live writer needs no force")
        .isInstanceOfSatisfying(
            AdminResult.Refused.class,
            refused -> assertThat(refused.message()).contains("nothing has to be given up"));
    admin(kept).moveLeader(Caller.ANONYMOUS, partition, first.id(), new NodeId(lost), false);
    eventually(() -> cluster.last(partition).writer().node().value() == lost ? first : null);
    for (int i = 1; cluster.record(partition).chain().size() < 4; i++) {
      cluster.append(partition, 7, i, "lost".repeat(200));
    }
    Set<NodeId> gone = Set.of(new NodeId(lost));
    assertThat(givenUp(kept, partition, gone))
        .as("of a live node")
        .isInstanceOf(AdminResult.Refused.class);
    cluster.stop(lost);
    cluster.wipe(lost);
    CompletableFuture<FloeNode> returning = cluster.startLater(lost, impatient);
    assertThat(forced(kept, partition, " "))
        .as("without a reason")
        .isInstanceOf(AdminResult.Refused.class);
    eventually(() -> givenUp(kept, partition, gone) instanceof AdminResult.Done ? partition : null);
    SegmentRecord open = cluster.last(partition);
    assertThat(returning).as("its old disk may still be found").isNotDone();
    eventually(
        () ->
            forced(kept, partition, "its disk broke") instanceof AdminResult.Done
                ? partition
                : null);
    eventually(() -> cluster.last(partition).id().equals(open.id()) ? null : partition);
    assertThat(cluster.record(partition).gaps())
        .extracting(ForcedGap::reason)
        .containsExactly("burnt", "its disk broke");
    eventually(
        () ->
            NodeMetrics.sum(cluster.nodes.values(), Metric.SEALS_TOTAL, "forced") == 1
                ? open
                : null);
    assertThat(cluster.append(partition, 8, 0, "after the force"))
        .as("no offset is given twice")
        .isGreaterThanOrEqualTo(MetadataLimits.FORCED_JUMP_MIN);
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0).values())
        .containsExactly("kept", "after the force");
    cluster.nodes.put(lost, returning.join());
  }

  private AdminResult givenUp(int node, PartitionId partition, Set<NodeId> lost) {
    return admin(node)
        .giveUp(Caller.ANONYMOUS, partition, lost, null, "burnt", false)
        .toCompletableFuture()
        .join();
  }

  private AdminResult forced(int node, PartitionId partition, String reason) {
    return admin(node)
        .forceSeal(Caller.ANONYMOUS, partition, null, reason, false)
        .toCompletableFuture()
        .join();
  }

  @Test
  void operatorMovesALeaderAndACopy() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = cluster.createReplicated("t", 2, Map.of());
    cluster.append(partition, 7, 0, "a");
    SegmentRecord before = cluster.last(partition);
    int writer = before.writer().node().value();
    int copy =
        before.replicas().stream()
            .map(replica -> replica.node().value())
            .filter(node -> node != writer)
            .findFirst()
            .orElseThrow();
    int empty = 6 - writer - copy;
    moveReplica(partition, before, copy, empty);
    SegmentRecord moved =
        eventually(
            () -> {
              SegmentRecord last = cluster.last(partition);
              return last.id().equals(before.id()) ? null : last;
            });
    assertThat(moved.replicas())
        .extracting(replica -> replica.node().value())
        .containsExactlyInAnyOrder(writer, empty);
    assertThat(moved.epoch()).as("the same writer").isEqualTo(before.epoch());
    cluster.append(partition, 7, 1, "b");
    moveLeader(partition, moved, empty);
    SegmentRecord led =
        eventually(
            () -> {
              SegmentRecord last = cluster.last(partition);
              return last.id().equals(moved.id()) ? null : last;
            });
    assertThat(led.writer().node()).isEqualTo(new NodeId(empty));
    cluster.append(partition, 7, 2, "c");
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0).values())
        .containsExactly("a", "b", "c");
  }

  /// The segment before the last one, which was empty, has gone: the new leader holds nothing of
  /// the partition, and has to know its producers all the same.
  @Test
  void aLeaderWithoutACopyOfWhatWasWrittenKnowsItsProducers() throws Exception {
    cluster = ThreeNodes.start(dir, QUIET);
    PartitionId partition = cluster.createReplicated("t", 2, Map.of());
    cluster.append(partition, 7, 0, "a");
    cluster.append(partition, 7, 1, "b");
    SegmentRecord first = cluster.last(partition);
    int writer = first.writer().node().value();
    int copy = first.replicas().stream().mapToInt(r -> r.node().value()).sum() - writer;
    int empty = 6 - writer - copy;
    moveReplica(partition, first, copy, empty);
    SegmentRecord moved = successorOf(partition, first);
    assertThat(moved.replicas()).extracting(r -> r.node().value()).contains(empty);
    moveLeader(partition, moved, empty);
    SegmentRecord led = successorOf(partition, moved);
    assertThat(led.writer().node()).isEqualTo(new NodeId(empty));
    assertThat(cluster.record(partition).chain())
        .extracting(SegmentRecord::id)
        .endsWith(first.id(), led.id());
    assertThat(cluster.append(partition, 7, 1, "b")).as("sent again").isEqualTo(1);
    assertThat(cluster.append(partition, 7, 2, "c")).isEqualTo(2);
  }

  private void moveLeader(PartitionId partition, SegmentRecord open, int to) {
    assertThat(
            admin(open.writer().node().value())
                .moveLeader(Caller.ANONYMOUS, partition, open.id(), new NodeId(to), false)
                .toCompletableFuture()
                .join())
        .isInstanceOf(AdminResult.Done.class);
  }

  /// Waits until the writer regards the target as live, and then asks for the move.
  private void moveReplica(PartitionId partition, SegmentRecord open, int from, int to) {
    Function<Boolean, AdminResult> move =
        validateOnly ->
            admin(open.writer().node().value())
                .moveReplica(
                    Caller.ANONYMOUS,
                    partition,
                    open.id(),
                    new NodeId(from),
                    new NodeId(to),
                    validateOnly)
                .toCompletableFuture()
                .join();
    eventually(() -> move.apply(true) instanceof AdminResult.Done ? open : null);
    assertThat(move.apply(false)).isInstanceOf(AdminResult.Done.class);
  }

  private SegmentRecord successorOf(PartitionId partition, SegmentRecord segment) {
    return eventually(
        () -> {
          SegmentRecord last = cluster.last(partition);
          return last.id().equals(segment.id()) ? null : last;
        });
  }
}
