package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.SlowSyncs;
import io.floe.storage.format.StoreLayout;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Kills a node in one step of the first rewrite of a topic with one partition.
///
/// Throttles make each step last about a second, and the kill is aimed by the metadata and the
/// nodes' files. What the dead node left behind then shows whether the kill hit its step.
final class RewriteKill {

  /// Leads the partition, compacts slowly and deletes inputs late.
  static final int OWNER = 1;

  static final int FAST_TARGET = 2;
  static final int SLOW_TARGET = 3;

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int KILLED = 137;
  private static final int COMMIT_SYNC_MILLIS = 1_500;

  /// From the last target's footer until the owner has proposed the commit.
  private static final Duration PROPOSAL_TIME = Duration.ofMillis(500);

  enum Step {
    /// The owner has a scratch file and has begun no rewrite.
    SCANNING(OWNER),
    /// The owner has written a part of the output.
    WRITING(OWNER),
    /// The owner has installed the output, and a target has not.
    INSTALLED(OWNER),
    /// A target has copied a part of the output.
    COPYING(SLOW_TARGET),
    /// A target is dead before a commit that counts it as a holder.
    REPORTED(FAST_TARGET),
    /// The owner is dead before its commit takes effect.
    COMMITTING(OWNER),
    /// The owner still has the inputs after the commit.
    COMMITTED(OWNER);

    final int victim;

    Step(int victim) {
      this.victim = victim;
    }

    /// The node that should lead the metadata quorum, so that it can be asked at any time.
    int observer() {
      return victim == SLOW_TARGET ? FAST_TARGET : SLOW_TARGET;
    }
  }

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException;
  }

  private final TestCluster cluster;
  private final ClusterConnection connection;
  private final String topic;
  private final Step step;
  private final PartitionRecord before;

  /// Call it before the pass starts.
  RewriteKill(TestCluster cluster, ClusterConnection connection, String topic, Step step) {
    this.cluster = cluster;
    this.connection = connection;
    this.topic = topic;
    this.step = step;
    before = partition();
  }

  static PartitionRecord partition(ClusterConnection connection, String topic) {
    MetadataState metadata = StoredSegments.metadata(connection);
    return Objects.requireNonNull(metadata.topic(topic)).partitions().getFirst();
  }

  private PartitionRecord partition() {
    return partition(connection, topic);
  }

  /// Returns whether the victim died in its step. It may be dead in either case.
  boolean kill() throws IOException, InterruptedException {
    if (step == Step.SCANNING) {
      return killInScan();
    }
    await(() -> !partition().compaction().equals(before.compaction()));
    PendingRewrite rewrite = partition().compaction().pending();
    if (rewrite == null || rewrite.owner().node().value() != OWNER) {
      return false;
    }
    SegmentId output = rewrite.output();
    return switch (step) {
      case SCANNING -> throw new AssertionError(step);
      case WRITING, COPYING -> {
        killWhen(() -> isPartial(step.victim, output), output);
        yield isPartial(step.victim, output) && !isInstalled(step.victim, output);
      }
      case INSTALLED -> {
        killWhen(() -> isInstalled(OWNER, output), output);
        yield isInstalled(OWNER, output) && !isInstalled(SLOW_TARGET, output) && !commits(output);
      }
      case REPORTED -> killAfterReport(output);
      case COMMITTING -> killInCommit(output);
      case COMMITTED -> {
        killWhen(() -> isListed(output), output);
        yield isListed(output)
            && isInstalled(OWNER, rewrite.first())
            && isInstalled(OWNER, rewrite.last());
      }
    };
  }

  private boolean killInScan() throws IOException, InterruptedException {
    await(
        () ->
            !StoredSegments.openScratchFiles(cluster, OWNER).isEmpty()
                || !partition().compaction().equals(before.compaction()));
    boolean hasScratch = !StoredSegments.openScratchFiles(cluster, OWNER).isEmpty();
    killVictim();
    return hasScratch && partition().compaction().equals(before.compaction());
  }

  private boolean killAfterReport(SegmentId output) throws IOException, InterruptedException {
    await(() -> isInstalled(FAST_TARGET, output) || !isPending(output));
    Thread.sleep(PROPOSAL_TIME);
    killVictim();
    return !isInstalled(SLOW_TARGET, output)
        && commits(output)
        && holders(output).contains(FAST_TARGET);
  }

  /// The metadata leader needs a sync of one of the other two nodes for the commit.
  private boolean killInCommit(SegmentId output) throws IOException, InterruptedException {
    await(() -> isInstalled(FAST_TARGET, output) || !isPending(output));
    boolean wasListed;
    try (var _ = new SlowSyncs(cluster, Set.of(OWNER, FAST_TARGET), COMMIT_SYNC_MILLIS)) {
      await(
          () ->
              isInstalled(SLOW_TARGET, output) || isListed(output) || !isInstalled(OWNER, output));
      Thread.sleep(PROPOSAL_TIME);
      killVictim();
      wasListed = isListed(output);
    }
    return !wasListed && commits(output);
  }

  /// Also kills when the rewrite is over, and so misses.
  private void killWhen(Condition condition, SegmentId output)
      throws IOException, InterruptedException {
    await(() -> condition.holds() || !isPending(output));
    killVictim();
  }

  private void killVictim() throws InterruptedException {
    var process = cluster.node(step.victim);
    cluster.kill(step.victim);
    assertThat(process.awaitExit(LIMIT)).isEqualTo(KILLED);
  }

  /// Waits for the end of the rewrite, and returns whether that was its commit.
  private boolean commits(SegmentId output) throws IOException, InterruptedException {
    await(() -> !isPending(output));
    return partition().indexOf(output) >= 0;
  }

  private boolean isPending(SegmentId output) {
    PendingRewrite pending = partition().compaction().pending();
    return pending != null && pending.output().equals(output);
  }

  /// Unlike [#partition()], this does not wait for commands that are in flight.
  private boolean isListed(SegmentId output) {
    return connection.segments().list(topic).segments().stream()
        .anyMatch(segment -> segment.id().equals(output));
  }

  private List<Integer> holders(SegmentId output) {
    PartitionRecord partition = partition();
    SegmentRecord segment = partition.chain().get(partition.indexOf(output));
    return segment.holders().stream().map(holder -> holder.node().value()).toList();
  }

  private boolean isPartial(int node, SegmentId segment) {
    return StoredSegments.store(cluster, node).copy(segment).toFile().length() > 0;
  }

  private boolean isInstalled(int node, SegmentId segment) {
    StoreLayout store = StoredSegments.store(cluster, node);
    return Files.exists(store.copied(segment)) || Files.exists(store.footer(segment));
  }

  private void await(Condition condition) throws IOException, InterruptedException {
    Waits.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(30))
        .alias("step " + step)
        .until(condition::holds);
  }
}
