package io.floe.consensus.compaction;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// One pass over a partition, on its leader: it surveys the chain, scans it once, and then commits
/// the steps of a [CompactionPlan] from left to right.
///
/// Each committed step leaves a valid log, so a pass may stop anywhere. It stops when the scan no
/// longer describes the partition (another pass's generation, changed settings, lost records), when
/// the leader changes, and when the clock jumps, because its steps record times.
///
/// Thread-safety: none. Errors: [BrokenInvariant] if an effect calls the core.
public final class CompactionPass {
  /// Replaced inputs are deleted late, and their files then wait for reuse. A pass that has
  /// replaced some waits this long for their space before it gives up.
  static final long SPACE_WAIT_NANOS = 90_000_000_000L;

  static final long SPACE_RETRY_NANOS = 2_000_000_000L;

  public enum State {
    SURVEYING,
    /// Asks for disk space before the scan.
    PREPARING,
    SCANNING,
    /// Asks for disk space before a rewrite.
    RESERVING,
    WAITING_FOR_SPACE,
    REWRITING,
    ADVANCING,
    ENDED
  }

  private final PartitionId id;
  private final WriterId self;
  private final boolean isForced;
  private final CompactionRules rules;
  private final PassEffects effects;
  private final Proposals proposals = new Proposals();

  /// Scanned, and not yet covered by a committed step.
  private final List<ScannedSegment> remaining = new ArrayList<>();

  private State state = State.SURVEYING;
  private boolean isStepping;
  private long beganNanos;
  private @Nullable PassScope scope;
  private long generation;
  private CompactionPlan.@Nullable Step step;
  private @Nullable RewriteOwner rewrite;

  /// Why the pass does not cover all that it should.
  private @Nullable String problem;

  private long firstTombstone = CompactionState.NO_TOMBSTONE;
  private int steps;
  private long bytesBefore;
  private long bytesAfter;
  private @Nullable Long replacedNanos;
  private long measuredNanos;

  /// @param isForced whether the pass runs even if none is due
  public CompactionPass(
      PartitionId id, WriterId self, boolean isForced, CompactionRules rules, PassEffects effects) {
    this.id = id;
    this.self = self;
    this.isForced = isForced;
    this.rules = rules;
    this.effects = effects;
  }

  public State state() {
    return state;
  }

  /// The phase of the present rewrite; null outside one.
  public RewriteOwner.@Nullable State rewriteState() {
    return rewrite == null ? null : rewrite.state();
  }

  /// Size of the inputs that committed steps have covered.
  public long coveredBytes() {
    return bytesBefore;
  }

  /// What the targets have copied of the present rewrite.
  public long copiedBytes() {
    return rewrite == null ? 0 : rewrite.copiedBytes();
  }

  public void step(PassEvent event, CompactionContext context) {
    if (isStepping) {
      throw new BrokenInvariant("one step at a time", "an effect called the pass");
    }
    isStepping = true;
    if (state != State.ENDED && !stopsFor(context)) {
      switch (event) {
        case PassEvent.Start _ -> {
          beganNanos = context.nowNanos();
          effects.survey();
        }
        case PassEvent.Surveyed surveyed -> onSurveyed(surveyed.scope(), context);
        case PassEvent.SpaceMeasured measured -> onSpace(measured.spareBytes(), context);
        case PassEvent.Scanned scanned -> onScanned(scanned, context);
        case PassEvent.Failed failed -> end(PassResult.Kind.FAILED, failed.problem(), context);
        case RewriteEvent other -> onRewriteEvent(other, context);
      }
    }
    isStepping = false;
  }

  /// Ends the pass if it must not go on.
  private boolean stopsFor(CompactionContext context) {
    String change = change(context.metadata());
    if (change != null) {
      end(PassResult.Kind.INTERRUPTED, change, context);
    } else if (context.time().isDoubted()) {
      end(
          PassResult.Kind.FAILED,
          "a clock has jumped, or no majority of the clocks agrees",
          context);
    }
    return state == State.ENDED;
  }

  private @Nullable String change(MetadataState metadata) {
    TopicRecord topic = metadata.topic(id.topic());
    PartitionRecord partition = metadata.partition(id);
    if (topic == null || partition == null) {
      return "the topic was deleted";
    }
    if (!partition.last().writer().equals(self)) {
      return "the leader changed";
    }
    if (!CompactionPolicy.applies(metadata, topic)
        || (scope != null && scope.topicVersion() != topic.version())) {
      return "the topic's settings changed";
    }
    if (scope == null) {
      return null;
    }
    if (!scope.partition().gaps().containsAll(partition.gaps())) {
      return "records of the partition were lost";
    }
    if (!scope.inputs().isEmpty()
        && scope.inputs().getLast().endOffset() > metadata.heldFrom(topic, id.index())) {
      return "the topic's table was rolled back";
    }
    long current = partition.compaction().generation();
    long ahead = current - rules.expectedGeneration(generation, current);
    boolean isCommitting =
        state == State.ADVANCING || rewriteState() == RewriteOwner.State.COMMITTING;
    return ahead > (isCommitting ? 1 : 0) ? "another pass changed the partition" : null;
  }

  private void onSurveyed(PassScope surveyed, CompactionContext context) {
    scope = surveyed;
    generation = surveyed.partition().compaction().generation();
    problem = surveyed.damage();
    if (!surveyed.hasWork() || (surveyed.reason() == null && !isForced)) {
      finish(context);
    } else if (!stopsFor(context)) {
      measureSpace(
          State.PREPARING, surveyed.inputs().getFirst(), surveyed.inputs().getFirst(), context);
    }
  }

  private void measureSpace(
      State next, PassInput first, PassInput last, CompactionContext context) {
    List<NodeId> live =
        targets(context).stream().filter(context.view()::isGood).map(ReplicaId::node).toList();
    int quorum = RewriteOwner.quorum(context.metadata(), id, first.id(), last.id());
    if (live.size() < quorum) {
      String why = "only " + live.size() + " of the " + quorum + " required replicas are live";
      end(PassResult.Kind.FAILED, why, context);
    } else {
      state = next;
      effects.measureSpace(live);
    }
  }

  /// The replicas of the open segment already honour racks, assignments and draining.
  private List<ReplicaId> targets(CompactionContext context) {
    return partition(context).last().replicas().stream()
        .filter(context.view()::isRegistered)
        .toList();
  }

  private void onSpace(SortedMap<NodeId, Long> spareBytes, CompactionContext context) {
    long neededBytes = state == State.PREPARING ? 0 : currentStep().survivingBytes();
    // A target that did not answer checks its space when it is asked to copy.
    NodeId lacking =
        spareBytes.containsKey(self.node())
            ? spareBytes.entrySet().stream()
                .filter(each -> each.getValue() <= neededBytes)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null)
            : self.node();
    if (lacking == null && state == State.PREPARING) {
      state = State.SCANNING;
      CleaningRule rule =
          new CleaningRule(
              scope().partition().logStartOffset(), rules.tombstonesExpiredBelow(scope()));
      // The other half is for the outputs.
      effects.scan(scope().inputs(), rule, spareBytes.getOrDefault(self.node(), 0L) / 2);
    } else if (lacking == null) {
      beginRewrite(context);
    } else if (replacedNanos != null && context.nowNanos() - replacedNanos < SPACE_WAIT_NANOS) {
      state = State.WAITING_FOR_SPACE;
      measuredNanos = context.nowNanos();
    } else {
      end(PassResult.Kind.FAILED, RewriteOwner.noSpace(lacking), context);
    }
  }

  private void onScanned(PassEvent.Scanned scanned, CompactionContext context) {
    if (scanned.problem() != null) {
      if (partition(context).logStartOffset() > scope().partition().logStartOffset()) {
        end(PassResult.Kind.INTERRUPTED, "records were deleted during the scan", context);
        return;
      }
      problem = scanned.problem();
    }
    remaining.addAll(scanned.segments());
    nextStep(context);
  }

  private void nextStep(CompactionContext context) {
    rewrite = null;
    PartitionRecord partition = partition(context);
    remaining.removeIf(each -> isTrimmed(each.input(), partition));
    if (remaining.isEmpty()) {
      finish(context);
      return;
    }
    CompactionPlan.Step next = rules.nextStep(CompactionPlan.of(remaining, scope().policy()));
    step = next;
    if (next.isRewrite()) {
      measureSpace(State.RESERVING, next.first(), next.last(), context);
      return;
    }
    state = State.ADVANCING;
    proposals.propose(
        new MetadataCommand.AdvanceCleanOffset(
            id,
            scope().topicVersion(),
            expectedGeneration(partition),
            next.last().endOffset(),
            cleanStep(next.sizeBytes(), context)),
        context.nowNanos(),
        effects);
  }

  private static boolean isTrimmed(PassInput input, PartitionRecord partition) {
    return input.endOffset() <= partition.chain().getFirst().baseOffset();
  }

  private void beginRewrite(CompactionContext context) {
    PartitionRecord partition = partition(context);
    CompactionPlan.Step group = currentStep();
    PendingRewrite other = partition.compaction().pending();
    boolean isSuperseded =
        other != null && (other.owner().equals(self) || !context.isAlive(other.owner()));
    state = State.REWRITING;
    rewrite =
        new RewriteOwner(
            new MetadataCommand.BeginRewrite(
                id,
                scope().topicVersion(),
                expectedGeneration(partition),
                group.first().id(),
                group.last().id(),
                self,
                targets(context),
                other != null && isSuperseded ? other.output() : null),
            (output, object, holders, now) ->
                new MetadataCommand.CommitRewrite(
                    id,
                    scope().topicVersion(),
                    output.output(),
                    output.digest(),
                    holders,
                    group.ages(),
                    cleanStep(output.sizeBytes(), now),
                    object),
            proposals,
            rules,
            context,
            effects);
  }

  private MetadataCommand.CleanStep cleanStep(long sizeBytes, CompactionContext context) {
    CompactionPlan.Step group = currentStep();
    boolean isLast = group.segments().size() == remaining.size() && problem == null;
    return new MetadataCommand.CleanStep(
        context.time().latestMillis(),
        Math.min(firstTombstone, group.firstTombstone()),
        isLast
            ? new CompactionState.Pass(
                context.time().latestMillis(),
                (context.nowNanos() - beganNanos) / 1_000_000,
                bytesBefore + group.sizeBytes(),
                bytesAfter + sizeBytes)
            : null);
  }

  private void onRewriteEvent(RewriteEvent event, CompactionContext context) {
    RewriteOwner running = rewrite;
    if (running != null) {
      running.step(event, context, effects);
      if (running.state() == RewriteOwner.State.COMMITTED) {
        replacedNanos = context.nowNanos();
        stepCommitted(running.outputBytes(), context);
      } else if (running.state() == RewriteOwner.State.ABANDONED) {
        stepFailed(running.cause(), running.isFailure(), context);
      }
    } else if (state == State.ADVANCING) {
      CommandResult result = proposals.step(event, context.nowNanos(), effects);
      if (result instanceof CommandResult.Refused refused) {
        stepFailed(refused.refusal().message(), false, context);
      } else if (result != null) {
        stepCommitted(currentStep().sizeBytes(), context);
      } else if (proposals.isTimedOut(context.nowNanos())) {
        end(PassResult.Kind.FAILED, Proposals.TIMED_OUT, context);
      }
    } else if (state == State.WAITING_FOR_SPACE
        && context.nowNanos() - measuredNanos >= SPACE_RETRY_NANOS) {
      nextStep(context);
    }
  }

  private void stepCommitted(long sizeBytes, CompactionContext context) {
    CompactionPlan.Step done = currentStep();
    generation++;
    steps++;
    bytesBefore += done.sizeBytes();
    bytesAfter += sizeBytes;
    firstTombstone = Math.min(firstTombstone, done.firstTombstone());
    int from = remaining.indexOf(done.segments().getFirst());
    remaining.subList(from, from + done.segments().size()).clear();
    nextStep(context);
  }

  private void stepFailed(String cause, boolean isFailure, CompactionContext context) {
    PartitionRecord partition = partition(context);
    if (isTrimmed(currentStep().first(), partition)
        && partition.compaction().generation() == generation) {
      // Retention may trim more often than a large partition can be scanned.
      nextStep(context);
      return;
    }
    boolean isCut =
        partition.logStartOffset()
            > Math.max(scope().partition().logStartOffset(), currentStep().first().baseOffset());
    end(isFailure && !isCut ? PassResult.Kind.FAILED : PassResult.Kind.INTERRUPTED, cause, context);
  }

  private void finish(CompactionContext context) {
    end(problem == null ? PassResult.Kind.FINISHED : PassResult.Kind.FAILED, problem, context);
  }

  private void end(PassResult.Kind kind, @Nullable String cause, CompactionContext context) {
    if (rewrite != null) {
      rewrite.abandon(String.valueOf(cause), false, context, effects);
      rewrite = null;
    }
    state = State.ENDED;
    effects.ended(new PassResult(kind, cause, steps, bytesBefore, bytesAfter));
  }

  private long expectedGeneration(PartitionRecord partition) {
    return rules.expectedGeneration(generation, partition.compaction().generation());
  }

  private PartitionRecord partition(CompactionContext context) {
    return Objects.requireNonNull(context.metadata().partition(id));
  }

  private PassScope scope() {
    return Objects.requireNonNull(scope);
  }

  private CompactionPlan.Step currentStep() {
    return Objects.requireNonNull(step);
  }
}
