package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import java.util.List;

/// What a sealer wants done. The calls of one step are the effects in their order. None may call
/// the sealer again.
public interface SealerEffects {

  /// Propose `BeginSeal` with this node as the sealer.
  ///
  /// @param expectedAttempt that the segment is at now, 0 when OPEN
  void proposeBeginSeal(long expectedAttempt);

  /// Send, also to this node itself.
  void send(NodeId to, ReplicationMessage message);

  /// Choose where the next segment goes; answered by [SealerEvent.Placed].
  ///
  /// @param complete stores that hold all of this one: the best writers, for they have the producer
  ///   table
  void askPlacement(List<ReplicaId> complete);

  /// Propose `SealAndOpen`, alone or with others of its kind.
  void proposeSealAndOpen(SealProposal proposal);

  /// Read the segment's state again, linearizably, and say it by [SealerEvent.StateApplied].
  void readMetadata();

  /// For a human: every copy answered, none can read offset `endOffset`, and these are in doubt
  /// there. They count as short.
  void countedShort(long endOffset, List<ReplicaId> inDoubt);

  /// For a human: the seal goes ahead with fewer complete replicas than the ack quorum.
  void belowQuorum(List<ReplicaId> complete, List<ReplicaId> damaged);

  /// For a human: the seal cannot go on, and why. Once for each reason.
  void blocked(String why);

  /// Nothing more to do.
  ///
  /// @param isOurs whether it was this sealer's proposal
  void done(boolean isOurs);
}
