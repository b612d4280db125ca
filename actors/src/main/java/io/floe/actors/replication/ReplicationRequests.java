package io.floe.actors.replication;

import io.floe.actors.admin.ReplicationOperations;
import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.admin.VerificationReport;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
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
  public CompletionStage<ClusterReply> giveUp(
      PartitionId partition, Set<NodeId> lost, String reason) {
    LivenessView now = livenessView.get();
    if (now == null) {
      return CompletableFuture.completedStage(new ClusterReply(false, "this node is starting"));
    }
    List<GiveUpSegments> runs = LostSegments.of(now, partition, lost, reason);
    CompletionStage<ClusterReply> reply =
        CompletableFuture.completedStage(
            new ClusterReply(!runs.isEmpty(), "every sealed segment may still be read elsewhere"));
    for (GiveUpSegments run : runs) {
      reply =
          reply.thenCompose(
              before -> before.isDone() ? giveUp(run) : CompletableFuture.completedStage(before));
    }
    return reply;
  }

  private CompletionStage<ClusterReply> giveUp(GiveUpSegments run) {
    return AskPattern.<MetadataProtocol, Outcome>ask(
            metadataLog, replyTo -> new MetadataProtocol.Submit(run, replyTo), TIMEOUT, scheduler)
        .thenApply(
            outcome ->
                outcome.reply() instanceof CommandResult.Refused refused
                    ? new ClusterReply(false, refused.refusal().message())
                    : new ClusterReply(true, "segments " + run.first() + " to " + run.last()));
  }

  @Override
  public CompletionStage<ClusterReply> forceSeal(PartitionId partition, String reason) {
    return AskPattern.ask(
        seals, replyTo -> new SealActor.Force(partition, reason, replyTo), TIMEOUT, scheduler);
  }
}
