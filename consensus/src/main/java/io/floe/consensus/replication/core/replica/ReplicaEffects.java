package io.floe.consensus.replication.core.replica;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;

/// What a copy wants done. The calls of one step are the effects in their order: the shell carries
/// each out, or queues them, in that order. None may call the core again.
public interface ReplicaEffects {

  /// The cluster's present level, which limits what a message may contain.
  FeatureLevel featureLevel();

  /// Create the file if there is none, get the producer table at the base (computed here, or from
  /// `source` by `FetchTable`), make name and table durable; then [ReplicaEvent.Prepared].
  void prepare(NodeId source);

  /// Give the store the batches of this event, which were judged. Its sync is heard by
  /// [ReplicaEvent.Durable].
  void append(long baseOffset, long endOffset, long digest);

  void send(NodeId to, ReplicationMessage message);

  /// Tell the writer that everything below `durableEnd` is synced here. May be merged with later
  /// ones and with those of other segments.
  void acknowledge(long durableEnd);

  /// Readers on this node may see everything below `readableEnd`. Never goes back.
  void expose(long readableEnd);

  /// The writer of this segment on this node must assign and write nothing more, now, and end as
  /// fenced. Comes before anything else of the same step.
  void stopWriter(long attempt);

  /// Make {fenced, attempt} durable, creating the segment empty if there is no file; then
  /// [ReplicaEvent.FencePersisted]. No writes of the segment are in flight.
  void persistFence(long attempt);

  /// Send `Fetch` for [from, to) to `source`; the answer is an event.
  void fetch(NodeId source, long requestId, long from, long to);

  /// Drop everything past `endOffset`, check that the chain digest there is `digest`, and make the
  /// footer durable; then [ReplicaEvent.Finished] or [ReplicaEvent.Unfinished].
  void finish(long endOffset, long digest);

  /// The copy must be completed from `from` to L by a repair.
  ///
  /// @param isFinal whether the metadata already lists it
  void awaitRepair(long from, boolean isFinal);

  /// Delete the file, once nobody reads it.
  void delete();
}
