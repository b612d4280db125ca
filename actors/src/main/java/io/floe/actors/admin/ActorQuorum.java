package io.floe.actors.admin;

import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.quorum.LevelChanges;
import io.floe.consensus.metadata.quorum.NodeSupport;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/// The metadata quorum, reached through this node's metadata actor.
record ActorQuorum(ActorRef<MetadataProtocol> actor, Scheduler scheduler)
    implements MetadataQuorum {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(12);

  @Override
  public CompletionStage<MetadataProtocol.Outcome> propose(MetadataCommand command) {
    return AskPattern.ask(
        actor, replyTo -> new MetadataProtocol.Submit(command, replyTo), TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<Boolean> awaitApplied(long version, Set<NodeId> nodes) {
    return AskPattern.ask(
        actor,
        replyTo -> new MetadataProtocol.AwaitEverywhere(version, nodes, replyTo),
        TIMEOUT,
        scheduler);
  }

  @Override
  public CompletionStage<List<NodeSupport>> surveyLevels() {
    return AskPattern.ask(actor, MetadataProtocol.SurveyLevels::new, TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<LevelChanges.Result> raiseLevel(int level) {
    return AskPattern.ask(
        actor, replyTo -> new MetadataProtocol.RaiseLevel(level, replyTo), TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<ClusterView> describe() {
    return AskPattern.ask(actor, MetadataProtocol.GetStatus::new, TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<ClusterReply> change(ClusterChange change, NodeId node) {
    return AskPattern.ask(
        actor,
        replyTo -> new MetadataProtocol.ChangeMembership(change, node, replyTo),
        CHANGE_TIMEOUT,
        scheduler);
  }

  @Override
  public CompletionStage<Optional<MetadataCopy>> read() {
    return AskPattern.ask(actor, MetadataProtocol.Read::new, TIMEOUT, scheduler);
  }
}
