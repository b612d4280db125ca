package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.floe.actors.metadata.ClusterReply;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.quorum.MembershipChanges;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Requests or validates changes to the members and the leader of the metadata quorum.
record QuorumChanges(NodeView node, MetadataQuorum quorum) {

  CompletionStage<AdminResult> change(ClusterChange change, NodeId target, boolean validateOnly) {
    if (!validateOnly) {
      return quorum.change(change, target).thenCompose(QuorumChanges::result);
    }
    return quorum
        .describe()
        .thenApply(
            view -> {
              String problem = problem(view, change, target);
              return problem == null ? AdminResult.DONE : refused(problem);
            });
  }

  private @Nullable String problem(ClusterView view, ClusterChange change, NodeId target) {
    if (view.leader() == null) {
      return MembershipChanges.NO_LEADER;
    }
    MetadataState state = node.metadata().get();
    MembershipChanges.Kind kind =
        switch (change) {
          case ADD_VOTER -> MembershipChanges.Kind.ADD_VOTER;
          case REMOVE_NODE -> MembershipChanges.Kind.REMOVE_NODE;
          case TRANSFER_LEADERSHIP -> MembershipChanges.Kind.TRANSFER_LEADERSHIP;
        };
    String problem =
        MembershipChanges.problem(
            kind, target, new Membership(members(view, true), members(view, false)), state);
    if (problem != null) {
      return problem;
    }
    if (change != ClusterChange.REMOVE_NODE) {
      // The leader would wait in vain for the node to catch up.
      return node.isLive().test(target) ? null : "node " + target + " is not live";
    }
    return state.node(target) != null
            && MetadataMachine.decide(state, new MetadataCommand.UnregisterNode(target))
                instanceof Decision.Refused refused
        ? refused.refusal().message()
        : null;
  }

  private static List<MemberId> members(ClusterView view, boolean isVoter) {
    return view.members().stream()
        .filter(member -> member.isVoter() == isVoter)
        .map(member -> new MemberId(member.node(), member.store()))
        .toList();
  }

  private static CompletionStage<AdminResult> result(ClusterReply reply) {
    if (reply.isDone()) {
      return completedStage(new AdminResult.Done(reply.message()));
    }
    return MembershipChanges.isOutcomeUnknown(reply.message())
        ? failedStage(new TimeoutException(reply.message()))
        : completedStage(refused(reply.message()));
  }

  private static AdminResult refused(String message) {
    return new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, message);
  }
}
