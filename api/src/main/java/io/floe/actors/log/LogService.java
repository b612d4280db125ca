package io.floe.actors.log;

import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.Upkeep;
import io.floe.api.group.Groups;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.peer.PeerRpc;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A node's log, as the edges in its own process see it: the Kafka gateway and the Pekko Streams
/// client stand on this and on nothing else of the node.
///
/// Thread-safety: every method may be called from any thread; none blocks.
public interface LogService {

  NodeId nodeId();

  /// Whether a node seems to be up and reachable from here: a hint for whom to send clients to,
  /// from Pekko's failure detector. It may be wrong either way for some seconds.
  default boolean isLive(NodeId node) {
    return true;
  }

  /// What the nodes say of their disks, and of the copies of what they write. It may be some
  /// seconds old.
  default ClusterStatus status() {
    return ClusterStatus.UNKNOWN;
  }

  /// Where native clients reach a node, as `host:port`; null when it does not serve any, or is not
  /// in the cluster now.
  default @Nullable String nativeAddress(NodeId node) {
    return null;
  }

  /// The group that keeps the metadata.
  default CompletionStage<ClusterView> cluster() {
    return CompletableFuture.failedStage(new UnsupportedOperationException("no cluster here"));
  }

  /// Changes that group; any node may be asked. The stage fails only when the outcome is unknown.
  default CompletionStage<ClusterReply> changeCluster(ClusterChange change, NodeId node) {
    return CompletableFuture.failedStage(new UnsupportedOperationException("no cluster here"));
  }

  /// What an operator may ask of this node.
  default Upkeep upkeep() {
    throw new UnsupportedOperationException("no cluster here");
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

  /// Proposes a change. The stage completes when the change is durable and applied on this node (a
  /// created topic is then usable), or with the refusal; it fails only when the outcome is unknown.
  CompletionStage<CommandResult> submit(MetadataCommand command);

  /// Stands for the high watermark in [#deleteRecords].
  long HIGH_WATERMARK = -1;

  /// Deletes the records below offsets, of partitions that this node writes. Their files go as soon
  /// as they hold nothing else. The stage never fails.
  ///
  /// @param below by partition the first offset to be kept, or [#HIGH_WATERMARK]
  default CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(
      Map<PartitionId, Long> below) {
    return CompletableFuture.failedStage(new UnsupportedOperationException("nothing goes here"));
  }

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

  /// What this node's store takes of the disk. The exception to the rule: it asks the file system,
  /// so call it on a thread that may block.
  default StoreUsage storeUsage() throws IOException {
    throw new IOException("there is no store here");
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
