package io.floe.actors.replication;

import io.floe.actors.admin.ReplicationOperations;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.AdminResult.Reason;
import io.floe.api.admin.VerificationReport;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.LostSegments;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/// Passes admin operations to the replication actors.
final class ReplicationRequests implements ReplicationOperations {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ActorRef<Scrubbing.Command> scrubs;
  private final ActorRef<SealActor.Command> seals;
  private final Replication.Writers writers;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final AtomicReference<@Nullable LivenessView> livenessView;
  private final Scheduler scheduler;

  ReplicationRequests(
      ActorRef<Scrubbing.Command> scrubs,
      ActorRef<SealActor.Command> seals,
      Replication.Writers writers,
      ActorRef<MetadataProtocol> metadataLog,
      AtomicReference<@Nullable LivenessView> livenessView,
      Scheduler scheduler) {
    this.scrubs = scrubs;
    this.seals = seals;
    this.writers = writers;
    this.metadataLog = metadataLog;
    this.livenessView = livenessView;
    this.scheduler = scheduler;
  }

  @Override
  public CompletionStage<VerificationReport> verifyReplicas(String token, @Nullable TopicId topic) {
    return AskPattern.ask(
        scrubs, replyTo -> new Scrubbing.Verify(token, topic, replyTo), TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<List<VerificationReport>> verifications() {
    return AskPattern.<Scrubbing.Command, Scrubbing.ReportsAnswer>ask(
            scrubs, Scrubbing.Reports::new, TIMEOUT, scheduler)
        .thenApply(Scrubbing.ReportsAnswer::reports);
  }

  @Override
  public void moveLeader(PartitionId partition, SegmentId open, NodeId to) {
    writers.roll(partition, open, "rebalance", to);
  }

  @Override
  public void moveReplica(PartitionId partition, SegmentId open, NodeId from, NodeId to) {
    writers.exchange(partition, open, "rebalance", from, to);
  }

  @Override
  public CompletionStage<AdminResult> giveUp(
      PartitionId partition,
      Set<NodeId> lost,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly) {
    LivenessView now = livenessView.get();
    if (now == null) {
      return refused(Reason.INVALID_REQUEST, "this node is starting");
    }
    List<GiveUpSegments> runs = LostSegments.of(now, partition, lost, reason);
    if (runs.isEmpty()) {
      return refused(Reason.INVALID_REQUEST, "every sealed segment may still be read elsewhere");
    }
    SegmentId newest = runs.getLast().last();
    if (expected != null && !expected.equals(newest)) {
      return refused(Reason.CONFLICT, "the newest lost segment is " + newest + ", not " + expected);
    }
    for (GiveUpSegments run : runs) {
      if (MetadataMachine.decide(now.metadata(), run) instanceof Decision.Refused refused) {
        return refused(Reason.INVALID_REQUEST, refused.refusal().message());
      }
    }
    return validateOnly ? CompletableFuture.completedStage(AdminResult.DONE) : giveUp(runs, 0);
  }

  /// Proposes the runs from `index` on, one after the other.
  private CompletionStage<AdminResult> giveUp(List<GiveUpSegments> runs, int index) {
    if (index == runs.size()) {
      return CompletableFuture.completedStage(AdminResult.DONE);
    }
    return AskPattern.<MetadataProtocol, Outcome>ask(
            metadataLog,
            replyTo -> new MetadataProtocol.Submit(runs.get(index), replyTo),
            TIMEOUT,
            scheduler)
        .thenCompose(
            outcome -> {
              if (!(outcome.reply() instanceof CommandResult.Refused refused)) {
                return giveUp(runs, index + 1);
              }
              String why = refused.refusal().message();
              // A refusal would claim that nothing has changed.
              return index == 0
                  ? refused(Reason.INVALID_REQUEST, why)
                  : CompletableFuture.failedStage(
                      new IllegalStateException("only some segments were removed: " + why));
            });
  }

  @Override
  public CompletionStage<AdminResult> forceSeal(
      PartitionId partition, @Nullable SegmentId expected, String reason, boolean validateOnly) {
    return AskPattern.ask(
        seals,
        replyTo -> new SealActor.Force(partition, expected, reason, validateOnly, replyTo),
        TIMEOUT,
        scheduler);
  }

  private static CompletionStage<AdminResult> refused(Reason reason, String message) {
    return CompletableFuture.completedStage(new AdminResult.Refused(reason, message));
  }
}
