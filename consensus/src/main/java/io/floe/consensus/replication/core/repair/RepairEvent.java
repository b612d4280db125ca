package io.floe.consensus.replication.core.repair;

import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.model.NodeId;
import io.floe.model.metadata.SegmentState;
import java.util.List;

/// What happens to a repair.
public sealed interface RepairEvent {

  /// Begin.
  ///
  /// @param sources nodes with a copy, those to prefer first
  record Begin(List<NodeId> sources) implements RepairEvent {
    public Begin {
      sources = List.copyOf(sources);
    }
  }

  /// File name and producer table at the base are durable.
  record Prepared() implements RepairEvent {}

  /// They are not: the source did not give the table.
  record PrepareFailed() implements RepairEvent {}

  /// What [RepairEffects#fetch] asked for.
  ///
  /// @param isValid whether the bytes are whole batches with right CRCs, dense, of the segment's
  ///   epoch
  /// @param digest of the chain behind them, begun at [RepairCore#acceptedDigest()]
  record FetchArrived(Fetched fetched, boolean isValid, long digest) implements RepairEvent {}

  /// It was refused, or did not come.
  record FetchFailed(long requestId) implements RepairEvent {}

  /// Everything below `endOffset` is synced.
  record Durable(long endOffset) implements RepairEvent {}

  /// The digest was compared and the footer is durable.
  record Finished() implements RepairEvent {}

  /// The bytes at L have another digest.
  record Unfinished() implements RepairEvent {}

  /// The segment's state as this node has it applied; at each change, and as the answer to
  /// [RepairEffects#readMetadata].
  record StateApplied(SegmentState state) implements RepairEvent {}

  /// No chain lists the segment any more.
  record Gone() implements RepairEvent {}

  /// The answer to the proposal did not come.
  record ProposalUnknown() implements RepairEvent {}

  /// The proposal was refused: what it expected has changed.
  record ProposalRefused() implements RepairEvent {}

  /// Try again after a failure, maybe with other sources. Sent after a pause.
  record Retry(List<NodeId> sources) implements RepairEvent {
    public Retry {
      sources = List.copyOf(sources);
    }
  }

  record StoreFailed() implements RepairEvent {}
}
