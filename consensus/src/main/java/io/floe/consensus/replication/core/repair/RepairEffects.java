package io.floe.consensus.replication.core.repair;

import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState.Sealed;
import org.jspecify.annotations.Nullable;

/// What a repair wants done. The calls of one step are the effects in their order. None may call
/// the core again.
public interface RepairEffects {

  /// Create the file if there is none, get the producer table at the base from `source`, make both
  /// durable.
  void prepare(NodeId source);

  /// Drop everything of the copy from `offset` on: it is to be written again.
  void rewriteFrom(long offset);

  /// Send `Fetch` for [from, to), within the limit of bandwidth.
  void fetch(NodeId source, long requestId, long from, long to);

  /// Give the store the batches of this event, which were judged.
  void append(long baseOffset, long endOffset, long digest);

  /// Compare the digest at `endOffset`, drop what is past it, write the footer.
  void finish(long endOffset, long digest);

  /// Propose `ReplaceReplica`: this store becomes a final replica of the segment.
  ///
  /// @param seen the segment as it is applied here
  /// @param replaced who leaves the list for it, or null when it only grows
  void proposeReplaceReplica(Sealed seen, @Nullable ReplicaId replaced);

  /// Read the segment's state again, linearizably.
  void readMetadata();

  /// Delete the copy: the metadata does not list it, and has changed since it was last offered.
  void delete();

  /// A fetch failed. Keep the partial copy, and pass `retry` to the core after a pause.
  void interrupted(String why, RepairEvent.Retry retry);

  /// The attempt failed. Either discard the core, or keep the copy and send [RepairEvent.Retry].
  void failed(String why);

  /// The copy is complete and the metadata lists it, or the repair was given up.
  void done(boolean isListed);
}
