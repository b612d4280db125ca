package io.floe.consensus.replication.core.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.repair.RepairEvent.Begin;
import io.floe.consensus.replication.core.repair.RepairEvent.Durable;
import io.floe.consensus.replication.core.repair.RepairEvent.FetchArrived;
import io.floe.consensus.replication.core.repair.RepairEvent.FetchFailed;
import io.floe.consensus.replication.core.repair.RepairEvent.Finished;
import io.floe.consensus.replication.core.repair.RepairEvent.Gone;
import io.floe.consensus.replication.core.repair.RepairEvent.Prepared;
import io.floe.consensus.replication.core.repair.RepairEvent.ProposalRefused;
import io.floe.consensus.replication.core.repair.RepairEvent.ProposalUnknown;
import io.floe.consensus.replication.core.repair.RepairEvent.Retry;
import io.floe.consensus.replication.core.repair.RepairEvent.StateApplied;
import io.floe.consensus.replication.core.repair.RepairEvent.Unfinished;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState.Sealed;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RepairCoreTest {
  private static final SegmentId SEGMENT = new SegmentId(4);
  private static final ReplicaId SELF = store(5);
  private static final List<NodeId> SOURCES = List.of(new NodeId(1), new NodeId(2));
  private static final SegmentDescription DESCRIPTION =
      new SegmentDescription(
          new PartitionId(new TopicId(new UUID(1, 1)), 0),
          SEGMENT,
          9,
          10,
          new WriterId(new NodeId(1), new ProcessIncarnation(1)),
          List.of(store(1), store(2), store(3)),
          2);

  private final List<String> lines = new ArrayList<>();

  private static ReplicaId store(int node) {
    return new ReplicaId(new NodeId(node), new StoreIncarnation(node));
  }

  private static Sealed sealedOn(ReplicaId... replicas) {
    return new Sealed(30, digest(30), List.of(replicas), false);
  }

  private static long digest(long offset) {
    return 1_000 + offset;
  }

  private static FetchArrived fetched(long request, long from, long next) {
    return new FetchArrived(
        new Fetched(request, SEGMENT, from, next, 30, digest(next)), true, digest(next));
  }

  private final RepairEffects effects =
      new RepairEffects() {
        @Override
        public void prepare(NodeId source) {
          lines.add("prepare from " + source);
        }

        @Override
        public void rewriteFrom(long offset) {
          lines.add("rewrite from " + offset);
        }

        @Override
        public void fetch(NodeId source, long requestId, long from, long to) {
          lines.add("fetch " + from + " to " + to + " from " + source);
        }

        @Override
        public void append(long baseOffset, long endOffset, long digest) {
          lines.add("append " + baseOffset + " to " + endOffset);
        }

        @Override
        public void finish(long endOffset, long digest) {
          lines.add("finish " + endOffset);
        }

        @Override
        public void proposeReplaceReplica(Sealed seen, @Nullable ReplicaId replaced) {
          lines.add("replace " + replaced + " of " + seen.replicas().size());
        }

        @Override
        public void readMetadata() {
          lines.add("read metadata");
        }

        @Override
        public void delete() {
          lines.add("delete");
        }

        @Override
        public void interrupted(String why, Retry retry) {
          assertThat(retry.sources()).isEqualTo(SOURCES);
          lines.add("interrupted");
        }

        @Override
        public void failed(String why) {
          lines.add("failed");
        }

        @Override
        public void done(boolean isListed) {
          lines.add("done " + isListed);
        }
      };

  private List<String> step(RepairCore repair, RepairEvent event) {
    repair.step(event, effects);
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  private static RepairCore repair(ReplicaStart start, Sealed sealed) {
    return new RepairCore(DESCRIPTION, SELF, start, sealed, store(3), 3, RepairTrace.NONE);
  }

  private RepairCore proposing() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), store(3)));
    step(repair, new Begin(SOURCES));
    step(repair, new Prepared());
    step(repair, fetched(1, 10, 30));
    step(repair, new Durable(30));
    step(repair, new Finished());
    assertThat(repair.state()).isEqualTo(RepairState.PROPOSING);
    return repair;
  }

  @Test
  void copiesSyncsComparesAndOnlyThenProposes() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), store(3)));
    assertThat(step(repair, new Begin(SOURCES))).containsExactly("prepare from 1");
    assertThat(step(repair, new Prepared())).containsExactly("fetch 10 to 30 from 1");
    assertThat(step(repair, fetched(1, 10, 20)))
        .containsExactly("append 10 to 20", "fetch 20 to 30 from 1");
    assertThat(step(repair, fetched(2, 20, 30))).containsExactly("append 20 to 30");
    assertThat(step(repair, new Durable(20))).isEmpty();
    assertThat(step(repair, new Durable(30))).containsExactly("finish 30");
    String line = "replace " + store(3) + " of 3";
    assertThat(step(repair, new Finished())).containsExactly(line);
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(2), SELF))))
        .containsExactly("done true");
  }

  @Test
  void keepsTheCopyUntilItHasReadTheOutcome() {
    RepairCore repair = proposing();
    assertThat(step(repair, new ProposalUnknown())).containsExactly("read metadata");
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(2), store(3)))))
        .containsExactly("replace " + store(3) + " of 3");
    assertThat(step(repair, new ProposalRefused())).containsExactly("read metadata");
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(2), store(3)))))
        .as("the first proposal can still commit")
        .containsExactly("done false");
  }

  @Test
  void aLateRefusalOfAnEarlierProposalKeepsTheCopy() {
    RepairCore repair = proposing();
    StateApplied changed = new StateApplied(sealedOn(store(1), store(7), store(3)));
    assertThat(step(repair, changed)).containsExactly("replace " + store(3) + " of 3");
    step(repair, new ProposalRefused());
    assertThat(step(repair, changed)).containsExactly("done false");
  }

  @Test
  void aCopyThatAnEarlierRepairMayHaveOfferedStaysWhileTheListIsUnchanged() {
    Sealed full = sealedOn(store(1), store(2), store(7));
    RepairCore repair = repair(ReplicaStart.absent(DESCRIPTION), full);
    assertThat(step(repair, new StateApplied(full))).containsExactly("done false");
  }

  @Test
  void proposesAgainWhenTheListChangedAndChangedBack() {
    RepairCore repair = proposing();
    step(repair, new ProposalRefused());
    Sealed back = new Sealed(30, digest(30), List.of(store(1), store(2), store(3)), false, 2);
    assertThat(step(repair, new StateApplied(back)))
        .containsExactly("replace " + store(3) + " of 3");
  }

  @Test
  void aRefusedProposalMayHaveBeenAppliedBefore() {
    RepairCore repair = proposing();
    step(repair, new ProposalRefused());
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(2), SELF))))
        .containsExactly("done true");
  }

  @Test
  void proposesAgainWhenAnotherRepairChangedTheList() {
    RepairCore repair = proposing();
    step(repair, new ProposalRefused());
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(7), store(3)))))
        .containsExactly("replace " + store(3) + " of 3");
    step(repair, new ProposalRefused());
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(7), store(8)))))
        .containsExactly("delete", "done false");
  }

  /// Two nodes copied the one that was missing: the copy is superfluous as soon as the other one is
  /// listed, and deleted then. It must not be listed after that.
  @Test
  void dropsTheCopyWhenAnotherOneMadeTheListFull() {
    Sealed full = sealedOn(store(1), store(2), store(7));
    RepairCore unanswered = proposingAsTheThird();
    assertThat(step(unanswered, new StateApplied(full))).containsExactly("delete", "done false");
    RepairCore refused = proposingAsTheThird();
    step(refused, new ProposalRefused());
    assertThat(step(refused, new StateApplied(full))).containsExactly("delete", "done false");
    RepairCore copying = third();
    step(copying, new Begin(SOURCES));
    step(copying, new Prepared());
    assertThat(step(copying, new StateApplied(full))).containsExactly("delete", "done false");
    RepairCore goesOn = proposingAsTheThird();
    assertThat(step(goesOn, new StateApplied(sealedOn(store(1), store(7)))))
        .containsExactly("replace null of 2");
  }

  /// Takes nobody's place.
  private static RepairCore third() {
    return new RepairCore(
        DESCRIPTION,
        SELF,
        ReplicaStart.absent(DESCRIPTION),
        sealedOn(store(1), store(2)),
        null,
        3,
        RepairTrace.NONE);
  }

  private RepairCore proposingAsTheThird() {
    RepairCore repair = third();
    step(repair, new Begin(SOURCES));
    step(repair, new Prepared());
    step(repair, fetched(1, 10, 30));
    step(repair, new Durable(30));
    assertThat(step(repair, new Finished())).containsExactly("replace null of 2");
    return repair;
  }

  @Test
  void aCopyThatIsTakenOffTheListIsNotCompleted() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), SELF));
    step(repair, new Begin(SOURCES));
    assertThat(step(repair, new StateApplied(sealedOn(store(1), store(2), store(3)))))
        .containsExactly("delete", "done false");
  }

  @Test
  void aListedCopyIsOnlyCompleted() {
    ReplicaStart lagging =
        new ReplicaStart(
            true, true, 20, digest(20), 25, List.of(new OffsetRange(20, 25)), List.of(), 0);
    RepairCore repair = repair(lagging, sealedOn(store(1), store(2), SELF));
    assertThat(step(repair, new Begin(SOURCES)))
        .containsExactly("rewrite from 20", "fetch 20 to 30 from 1");
    step(repair, fetched(1, 20, 30));
    step(repair, new Durable(30));
    assertThat(step(repair, new Finished())).containsExactly("done true");
  }

  /// A plan spreads the copies over the sources by naming another one first.
  @Test
  void readsThePreferredSourceFirst() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), store(3)));
    assertThat(step(repair, new Begin(SOURCES.reversed()))).containsExactly("prepare from 2");
  }

  @Test
  void triesTheNextSource() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), store(3)));
    step(repair, new Begin(SOURCES));
    step(repair, new Prepared());
    assertThat(step(repair, new FetchFailed(1))).containsExactly("failed");
    assertThat(step(repair, fetched(1, 10, 20))).isEmpty();
    assertThat(step(repair, new Retry(SOURCES))).containsExactly("fetch 10 to 30 from 2");
  }

  /// Has copied the offsets 10 to 20, and awaits the answer to request 2.
  private RepairCore halfCopied() {
    RepairCore repair = third();
    step(repair, new Begin(SOURCES));
    step(repair, new Prepared());
    step(repair, fetched(1, 10, 20));
    return repair;
  }

  @Test
  void resumesAPartialCopyAtTheNextSource() {
    RepairCore repair = halfCopied();
    assertThat(step(repair, new FetchFailed(2))).containsExactly("interrupted");
    assertThat(step(repair, fetched(2, 20, 30))).as("a late answer").isEmpty();
    assertThat(step(repair, new Retry(SOURCES))).containsExactly("fetch 20 to 30 from 2");
    FetchArrived corrupt = new FetchArrived(new Fetched(3, SEGMENT, 20, 30, 30, 0), false, 0);
    assertThat(step(repair, corrupt)).containsExactly("interrupted");
    assertThat(step(repair, new Retry(SOURCES))).containsExactly("fetch 20 to 30 from 1");
    assertThat(step(repair, fetched(4, 20, 30))).containsExactly("append 20 to 30");
    assertThat(step(repair, new Durable(30))).containsExactly("finish 30");
  }

  @Test
  void givesUpAPartialCopyOnlyAfterFailuresInARow() {
    RepairCore repair = halfCopied();
    long request = 2;
    for (long offset = 20; offset < 22; offset++) {
      step(repair, fetched(request++, offset, offset + 1));
      for (int i = 0; i < RepairCore.RETRIES_MAX; i++) {
        assertThat(step(repair, new FetchFailed(request++))).containsExactly("interrupted");
        step(repair, new Retry(SOURCES));
      }
    }
    assertThat(step(repair, new FetchFailed(request))).containsExactly("failed");
  }

  @Test
  void anInterruptedRepairEndsWithItsSegment() {
    RepairCore repair = halfCopied();
    step(repair, new FetchFailed(2));
    assertThat(step(repair, new Gone())).containsExactly("delete", "done false");
    assertThat(step(repair, new Retry(SOURCES))).isEmpty();
  }

  @Test
  void writesNothingWithAnotherDigestAndBeginsAtTheBase() {
    RepairCore repair =
        repair(ReplicaStart.absent(DESCRIPTION), sealedOn(store(1), store(2), store(3)));
    step(repair, new Begin(SOURCES));
    step(repair, new Prepared());
    step(repair, fetched(1, 10, 20));
    FetchArrived wrong = new FetchArrived(new Fetched(2, SEGMENT, 20, 30, 30, 0), true, 77);
    assertThat(step(repair, wrong)).containsExactly("rewrite from 10", "failed");
    assertThat(step(repair, new Retry(SOURCES))).containsExactly("fetch 10 to 30 from 2");
    step(repair, fetched(4, 10, 30));
    step(repair, new Durable(30));
    assertThat(step(repair, new Unfinished())).containsExactly("rewrite from 10", "failed");
  }

  @Test
  void aSegmentThatIsGoneIsNotKept() {
    assertThat(step(proposing(), new Gone())).containsExactly("delete", "done false");
  }

  @Test
  void aSealThatChangesStopsTheNode() {
    RepairCore repair = proposing();
    assertThatThrownBy(
            () -> step(repair, new StateApplied(new Sealed(31, 5, List.of(SELF), false))))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining("I6");
  }
}
