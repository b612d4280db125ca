package io.floe.consensus.compaction;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.RewriteDecision;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Replaces neighbouring sealed segments by one new segment, on the node that writes it.
///
/// ```
/// BEGINNING -> WRITING -> VERIFYING -> COPYING -> COMMITTING -> COMMITTED
///     |           |           |           |           |
///     +-----------+-----------+-----------+-----------+-------> ABANDONED
/// ```
///
/// Only the metadata tells whether a command took effect; an answer may be lost, or may refuse a
/// repetition of a command that was applied. Once a commit has been proposed, the owner never
/// deletes the output: every node does that when it applies the cancellation.
///
/// Thread-safety: none.
public final class RewriteOwner {
  /// How often a target is asked, which also makes it check its disk space.
  static final long REQUEST_NANOS = 500_000_000L;

  /// A live target that copies nothing for this long is left to the repair.
  static final long STALL_NANOS = 60_000_000_000L;

  public enum State {
    BEGINNING,
    WRITING,
    VERIFYING,
    COPYING,
    COMMITTING,
    COMMITTED,
    ABANDONED
  }

  /// Makes the command that swaps the output in.
  interface Commits {
    MetadataCommand of(
        CopyRequest output,
        RemoteSegment.@Nullable Uploaded object,
        List<ReplicaId> holders,
        CompactionContext context);
  }

  private static final class Target {
    boolean isHolder;
    long copiedBytes;
    long progressNanos;
  }

  private final MetadataCommand.BeginRewrite begin;
  private final Commits commits;
  private final Proposals proposals;
  private final CompactionRules rules;

  /// An older pending rewrite of the same inputs may have been written already.
  private final long outputIdMin;

  private final Map<ReplicaId, Target> targets = new LinkedHashMap<>();
  private State state = State.BEGINNING;
  private @Nullable PendingRewrite pending;
  private @Nullable CopyRequest written;
  private RemoteSegment.@Nullable Uploaded object;
  private long requestedNanos;
  private String cause = "";
  private boolean isFailure;

  /// Proposes `begin`.
  RewriteOwner(
      MetadataCommand.BeginRewrite begin,
      Commits commits,
      Proposals proposals,
      CompactionRules rules,
      CompactionContext context,
      RewriteEffects effects) {
    this.begin = begin;
    this.commits = commits;
    this.proposals = proposals;
    this.rules = rules;
    outputIdMin = context.metadata().nextSegmentId();
    proposals.propose(begin, context.nowNanos(), effects);
  }

  /// How many targets must hold an output at its commit.
  static int quorum(MetadataState metadata, PartitionId id, SegmentId first, SegmentId last) {
    TopicRecord topic = Objects.requireNonNull(metadata.topic(id.topic()));
    PartitionRecord partition = topic.partitions().get(id.index());
    int from = partition.indexOf(first);
    int to = partition.indexOf(last);
    List<SegmentRecord> inputs =
        from < 0 || to < 0 ? List.of() : partition.chain().subList(from, to + 1);
    return RewriteDecision.holdersRequired(metadata, topic, inputs);
  }

  State state() {
    return state;
  }

  /// Why the rewrite was abandoned.
  String cause() {
    return cause;
  }

  /// Whether it was abandoned for another reason than a change of the metadata.
  boolean isFailure() {
    return isFailure;
  }

  long outputBytes() {
    return Objects.requireNonNull(written).sizeBytes();
  }

  /// What all targets have copied.
  long copiedBytes() {
    return targets.values().stream().mapToLong(target -> target.copiedBytes).sum();
  }

  void step(RewriteEvent event, CompactionContext context, RewriteEffects effects) {
    followMetadata(context, effects);
    if (isOver()) {
      return;
    }
    switch (event) {
      case RewriteEvent.Written done -> onWritten(done, effects);
      case RewriteEvent.Verified done -> onVerified(done, context);
      case RewriteEvent.WorkFailed failed -> {
        if (isOutput(failed.output())) {
          abandon(failed.problem(), true, context, effects);
        }
      }
      case RewriteEvent.Reported(CopyReport report) -> onReport(report, context, effects);
      case RewriteEvent.Tick _, RewriteEvent.Answered _ -> {}
    }
    if (state == State.COPYING) {
      awaitTargets(context, effects);
    } else if (state == State.BEGINNING || state == State.COMMITTING) {
      awaitProposal(event, context, effects);
    }
  }

  private boolean isOver() {
    return state == State.COMMITTED || state == State.ABANDONED;
  }

  private boolean isOutput(SegmentId segment) {
    return pending != null && pending.output().equals(segment);
  }

  private @Nullable PendingRewrite ownPending(CompactionContext context) {
    PartitionRecord partition = context.metadata().partition(begin.partition());
    PendingRewrite found = partition == null ? null : partition.compaction().pending();
    if (found == null) {
      return null;
    }
    boolean isOwn =
        pending == null
            ? found.owner().equals(begin.owner())
                && found.first().equals(begin.first())
                && found.last().equals(begin.last())
                && found.output().value() >= outputIdMin
            : isOutput(found.output());
    return isOwn ? found : null;
  }

  private void followMetadata(CompactionContext context, RewriteEffects effects) {
    PendingRewrite own = ownPending(context);
    PendingRewrite known = pending;
    if (known == null && own != null) {
      pending = own;
      state = State.WRITING;
      effects.write(own);
    } else if (known != null && own == null && !isOver()) {
      PartitionRecord partition = context.metadata().partition(begin.partition());
      if (partition != null && partition.indexOf(known.output()) >= 0) {
        state = State.COMMITTED;
      } else {
        abandon("the rewrite was cancelled", false, context, effects);
      }
    }
  }

  private void awaitProposal(
      RewriteEvent event, CompactionContext context, RewriteEffects effects) {
    CommandResult result = proposals.step(event, context.nowNanos(), effects);
    if (result instanceof CommandResult.Refused refused) {
      abandon(refused.refusal().message(), false, context, effects);
    } else if (result != null) {
      abandon("the rewrite was cancelled", false, context, effects);
    } else if (proposals.isTimedOut(context.nowNanos())) {
      abandon(Proposals.TIMED_OUT, true, context, effects);
    }
  }

  private void onWritten(RewriteEvent.Written done, RewriteEffects effects) {
    if (state == State.WRITING && isOutput(done.output())) {
      written = new CopyRequest(begin.partition(), done.output(), done.digest(), done.sizeBytes());
      state = State.VERIFYING;
      effects.verify(done.output());
    }
  }

  private void onVerified(RewriteEvent.Verified done, CompactionContext context) {
    if (state == State.VERIFYING && isOutput(done.output())) {
      object = done.object();
      for (ReplicaId replica : Objects.requireNonNull(pending).targets()) {
        Target target = new Target();
        target.isHolder = replica.node().equals(begin.owner().node());
        target.progressNanos = context.nowNanos();
        targets.put(replica, target);
      }
      requestedNanos = context.nowNanos() - REQUEST_NANOS;
      state = State.COPYING;
    }
  }

  private void onReport(CopyReport report, CompactionContext context, RewriteEffects effects) {
    Target target = targets.get(report.replica());
    if (state != State.COPYING || !isOutput(report.output()) || target == null || target.isHolder) {
      return;
    }
    if (report.status() == CopyReport.Status.NO_SPACE) {
      abandon(noSpace(report.replica().node()), true, context, effects);
      return;
    }
    target.isHolder = rules.isHolder(report);
    if (report.copiedBytes() > target.copiedBytes) {
      target.copiedBytes = report.copiedBytes();
      target.progressNanos = context.nowNanos();
    }
  }

  static String noSpace(NodeId node) {
    return "node " + node + " has too little free disk space";
  }

  private void awaitTargets(CompactionContext context, RewriteEffects effects) {
    CopyRequest output = Objects.requireNonNull(written);
    List<ReplicaId> holders = new ArrayList<>();
    List<NodeId> awaited = new ArrayList<>();
    targets.forEach(
        (replica, target) -> {
          if (target.isHolder && context.view().isRegistered(replica)) {
            holders.add(replica);
          } else if (context.view().isGood(replica)
              && context.nowNanos() - target.progressNanos < STALL_NANOS) {
            awaited.add(replica.node());
          }
        });
    int quorum = quorum(context.metadata(), begin.partition(), begin.first(), begin.last());
    if (!awaited.isEmpty()) {
      if (context.nowNanos() - requestedNanos >= REQUEST_NANOS) {
        requestedNanos = context.nowNanos();
        awaited.forEach(node -> effects.send(node, output));
      }
    } else if (holders.size() >= quorum) {
      state = State.COMMITTING;
      proposals.propose(commits.of(output, object, holders, context), context.nowNanos(), effects);
    } else {
      String problem =
          "only "
              + holders.size()
              + " of the "
              + quorum
              + " required replicas took the new segment";
      abandon(problem, true, context, effects);
    }
  }

  /// Ends the rewrite. A commit that is in flight may still win against the cancellation, and
  /// [CompactionSchedule] repeats a cancellation that gets lost.
  void abandon(String why, boolean isFailure, CompactionContext context, RewriteEffects effects) {
    if (isOver()) {
      return;
    }
    if (pending != null && state != State.COMMITTING) {
      effects.discard(pending.output());
    }
    PendingRewrite own = ownPending(context);
    if (own != null) {
      proposals.propose(
          new MetadataCommand.CancelRewrite(begin.partition(), own.output()),
          context.nowNanos(),
          effects);
    }
    this.cause = why;
    this.isFailure = isFailure;
    state = State.ABANDONED;
  }
}
