package io.floe.consensus.compaction;

import static io.floe.consensus.compaction.PassFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewriteTargetTest implements RewriteTarget.Host {
  private final PassFixture cluster = new PassFixture();
  private final SegmentId first = cluster.seal(100);
  private final SegmentId last = cluster.seal(100);
  private final RewriteTarget target = new RewriteTarget(cluster.second, cluster.state, this);
  private final SegmentId output = cluster.begin(cluster.leader, first, last).output();
  private final List<String> effects = new ArrayList<>();
  private boolean isHeld;

  @Override
  public boolean holds(SegmentId segment) {
    return isHeld;
  }

  @Override
  public void pull(PartitionId partition, SegmentRecord segment, NodeId source) {
    SegmentState.Sealed sealed = (SegmentState.Sealed) segment.state();
    effects.add("pull " + segment.baseOffset() + "-" + sealed.endOffset() + " " + sealed.digest());
  }

  @Override
  public void abort(SegmentId segment) {
    effects.add("abort");
  }

  @Override
  public void settled(SegmentId segment, boolean isListed) {
    effects.add(isListed ? "keep" : "delete");
  }

  @Override
  public void report(NodeId owner, CopyReport report) {
    effects.add(report.status() + " " + report.copiedBytes());
  }

  private void request(long spareBytes) {
    target.requested(cluster.own.node(), new CopyRequest(PARTITION, output, 77, 50), spareBytes);
  }

  private void startPulling() {
    target.applied(cluster.state);
    request(50);
    effects.clear();
  }

  private void apply(MetadataCommand command) {
    cluster.accept(command);
    target.applied(cluster.state);
  }

  private void commit(ReplicaId... holders) {
    apply(
        new MetadataCommand.CommitRewrite(
            PARTITION,
            cluster.topic().version(),
            output,
            77,
            List.of(holders),
            new RecordAges(1, 1),
            new MetadataCommand.CleanStep(1, CompactionState.NO_TOMBSTONE, null)));
  }

  @Test
  void aTargetWhoseMetadataLagsWaits() {
    request(50);
    assertThat(effects).isEmpty();

    target.applied(cluster.state);

    assertThat(effects).containsExactly("pull 0-20 77", "COPYING 0");
  }

  @Test
  void aTargetIsAHolderOnlyWhenItsPullHasEnded() {
    startPulling();
    target.copied(output, 50);
    isHeld = true; // The store may list a replica before its footer is synced.
    request(50);
    target.pullEnded(output, true);
    commit(cluster.own, cluster.second);

    assertThat(effects).containsExactly("COPYING 50", "HELD 50", "keep");
  }

  @Test
  void aRestartedTargetReportsWhatItHolds() {
    target.applied(cluster.state);
    isHeld = true;

    request(-1);

    assertThat(effects).containsExactly("HELD 0");
  }

  @Test
  void aFailedPullStartsAgainWithTheNextRequest() {
    startPulling();
    target.copied(output, 20);
    target.pullEnded(output, false);

    request(50);

    assertThat(effects).containsExactly("pull 0-20 77", "COPYING 0");
  }

  @Test
  void noPullStartsOrContinuesThatTheDiskCouldNotTake() {
    target.applied(cluster.state);
    request(49);
    request(50);
    target.copied(output, 20);
    request(30);
    request(29);

    assertThat(effects)
        .containsExactly(
            "NO_SPACE 0", "pull 0-20 77", "COPYING 0", "COPYING 20", "abort", "NO_SPACE 20");
  }

  @Test
  void aPullThatEndsAfterTheCancellationIsDeleted() {
    startPulling();
    apply(new MetadataCommand.CancelRewrite(PARTITION, output));
    target.pullEnded(output, true);
    request(50);

    assertThat(effects).containsExactly("abort", "delete");
  }

  @Test
  void anOutputThatWasCommittedWithoutThisTargetIsDeleted() {
    startPulling();
    target.pullEnded(output, true);

    commit(cluster.own, cluster.third);

    assertThat(effects).containsExactly("HELD 0", "delete");
  }
}
