package io.floe.actors.metadata;

import io.floe.actors.node.HostPort;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Payload;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// The messages of the metadata node.
public sealed interface MetadataProtocol {

  /// Get a command into the replicated log and apply it, once, whoever leads. The answer comes
  /// after this node has applied it; none within the asker's patience means that the outcome is
  /// unknown.
  record Submit(MetadataCommand command, ActorRef<Outcome> replyTo) implements MetadataProtocol {}

  /// Change who belongs to the group; any node may be asked.
  record ChangeMembership(ClusterChange change, NodeId node, ActorRef<ClusterReply> replyTo)
      implements MetadataProtocol {}

  /// Say how the group looks to its leader, or from here when there is none.
  record GetStatus(ActorRef<ClusterView> replyTo) implements MetadataProtocol {}

  /// Give the office up, if this node has it, to the voter that is furthest.
  record HandOver(ActorRef<ClusterReply> replyTo) implements MetadataProtocol {}

  /// Say when these nodes have applied the metadata up to a version, or that some did not within a
  /// moment.
  ///
  /// @param replyTo hears true when all have
  record AwaitEverywhere(long version, Set<NodeId> nodes, ActorRef<Boolean> replyTo)
      implements MetadataProtocol {
    public AwaitEverywhere {
      nodes = Set.copyOf(nodes);
    }
  }

  /// How a command ended, with what it changed.
  ///
  /// @param events what was applied, empty when refused, or when only a repetition was
  record Outcome(CommandResult reply, List<MetadataEvent> events) {
    public Outcome {
      events = List.copyOf(events);
    }

    /// Whether the log had no room for the entry: nothing was decided, the same command may succeed
    /// later.
    public boolean isNotStored() {
      return reply instanceof CommandResult.Refused refused
          && refused.refusal().reason() == Refusal.Reason.NOT_STORED;
    }
  }

  /// What the metadata node tells the node.
  sealed interface Notice {

    /// The state is that of the whole group at a moment after the start.
    record Recovered(MetadataState state) implements Notice {}

    /// Entries were applied, in this order. Whoever acts on them does so first and then passes each
    /// outcome to its proposer, who finds the node changed when he hears "applied".
    record Applied(List<AppliedEntry> entries) implements Notice {
      public Applied {
        entries = List.copyOf(entries);
      }
    }

    /// A leader's snapshot took the place of the entries that this node missed.
    record Replaced(MetadataState state) implements Notice {}

    /// The node cannot be part of the group.
    record Failed(String message) implements Notice {}
  }

  // What nodes send to each other; bytes on the wire, see RaftSerializer.

  /// A message of the Raft core.
  ///
  /// @param from where the sender is reached
  record Peer(HostPort from, Payload message) implements MetadataProtocol {}

  /// A session command for the leader's log. May be lost or doubled: the session sorts it out.
  record Forwarded(Payload command) implements MetadataProtocol {}

  /// Asks the leader to open a session.
  ///
  /// @param nonce comes back with the answer
  record OpenSession(HostPort from, long nonce) implements MetadataProtocol {}

  record SessionOpened(long nonce, long session) implements MetadataProtocol {}

  /// Asks the leader for a change of the group.
  record ForwardedChange(HostPort from, long nonce, ClusterChange change, NodeId node)
      implements MetadataProtocol {}

  record ChangeAnswered(long nonce, ClusterReply reply) implements MetadataProtocol {}

  /// A node that is no member, or hears from no leader, says who it is and asks who is there.
  ///
  /// @param dataHost where its data plane is, or will be: by that the metadata knows its host
  /// @param memberAt commit index at which it knows that it was a member; 0 if it never was
  record Probe(
      HostPort from, String dataHost, MemberId self, @Nullable String clusterId, long memberAt)
      implements MetadataProtocol {}

  record ProbeAnswered(Bootstrap.Answer answer) implements MetadataProtocol {}

  /// Asks the leader how the group looks to it.
  record ViewAsked(HostPort from, long nonce) implements MetadataProtocol {}

  record ViewTold(long nonce, ClusterView view) implements MetadataProtocol {}

  /// Asks a node to answer when it has applied a version.
  record AskApplied(HostPort from, long nonce, long version) implements MetadataProtocol {}

  record AppliedReached(long nonce, NodeId node) implements MetadataProtocol {}

  // What the node hears from its own parts.

  /// The log was read from the journal: at the start, and after each write that failed.
  record LogRead(DurableState state) implements MetadataProtocol {}

  record LogWritten(long batchId) implements MetadataProtocol {}

  /// The journal cannot go on.
  record LogBroken(Throwable cause) implements MetadataProtocol {}

  record SnapshotEncoded(long index, Payload data) implements MetadataProtocol {}

  /// A member of the Pekko cluster came or showed its address.
  record AddressLearned(NodeId node, HostPort address) implements MetadataProtocol {}

  /// Something that the node left for itself.
  record Run(Runnable action) implements MetadataProtocol {}

  /// What came before it is to be taken in one step.
  enum Gathered implements MetadataProtocol {
    GATHERED
  }

  /// Time went by.
  enum Tick implements MetadataProtocol {
    TICK
  }

  /// To the actor that keeps the log.
  sealed interface LogCommand {
    /// Make these durable in one write, and answer with [LogWritten].
    record Write(long batchId, List<DurableEvent> events) implements LogCommand {}
  }
}
