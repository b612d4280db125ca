package io.floe.actors.admin;

import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.quorum.LevelChanges;
import io.floe.consensus.metadata.quorum.NodeSupport;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// What admin operations need from the metadata quorum. A stage fails when its outcome is unknown.
public interface MetadataQuorum {
  /// Proposes a command. Completes when it is refused, or committed and applied on this node.
  CompletionStage<Outcome> propose(MetadataCommand command);

  /// As [#propose], without the events.
  default CompletionStage<CommandResult> submit(MetadataCommand command) {
    return propose(command).thenApply(Outcome::reply);
  }

  /// Completes when the nodes have applied a version of the metadata, or after a timeout.
  CompletionStage<?> awaitApplied(long version, Set<NodeId> nodes);

  CompletionStage<ClusterView> describe();

  /// Reads this node's metadata linearizably. Empty if no leader confirms the read.
  CompletionStage<Optional<MetadataCopy>> read();

  CompletionStage<ClusterReply> change(ClusterChange change, NodeId node);

  /// Asks every node which feature levels it supports.
  CompletionStage<List<NodeSupport>> surveyLevels();

  CompletionStage<LevelChanges.Result> raiseLevel(int level);
}
