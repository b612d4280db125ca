package io.floe.actors.log;

import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.peer.PeerRpc;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A node's log, as the edges in its own process see it: the Kafka gateway and the Pekko Streams
/// client stand on this and on nothing else of the node.
///
/// Thread-safety: every method may be called from any thread; none blocks.
public interface LogService {

  NodeId nodeId();

  /// Admin operations on topics, segments and the cluster.
  Admin admin();

  /// Whether a node seems to be up and reachable from here: a hint for whom to send clients to,
  /// from Pekko's failure detector. It may be wrong either way for some seconds.
  default boolean isLive(NodeId node) {
    return true;
  }

  /// Where native clients reach a node, as `host:port`; null when it does not serve any, or is not
  /// in the cluster now.
  default @Nullable String nativeAddress(NodeId node) {
    return null;
  }

  /// The newest metadata that this node has applied. Immutable.
  MetadataState metadata();

  /// Whether another node has applied all that this one has. Completes when it has, or with false
  /// when it does not say so within some seconds; never fails.
  default CompletionStage<Boolean> shownBy(NodeId node) {
    return CompletableFuture.completedStage(true);
  }

  /// Calls `wake` after each change of [#metadata()], on a thread of the log; it must not block.
  void onMetadataChange(Runnable wake);

  /// A producer id that no one else in the cluster has or will have.
  CompletionStage<Long> nextProducerId();

  /// Calls to the same edge of other nodes.
  default PeerRpc peers() {
    return PeerRpc.NONE;
  }

  /// This node's copy of a partition that another node writes, for readers that are nearer to it;
  /// null when it has none.
  default @Nullable PartitionReplica copy(PartitionId id) {
    return null;
  }

  /// The cluster's consumer groups. [Groups#NONE], which refuses for good, until the node's group
  /// coordinator has started: ask anew for each call rather than keep it.
  default Groups groups() {
    return Groups.NONE;
  }

  /// What [#groups()] answers from now on.
  default void provideGroups(Groups groups) {}

  /// The partition, or null when this node does not serve it.
  @Nullable PartitionLog partition(PartitionId id);
}
