package io.floe.api.log;

import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// What a node knows of its cluster. These methods read local state and are not operations, so they
/// take no caller: a listener decides what a client may see of the result.
///
/// Thread-safety: any thread; no method blocks.
public interface MetadataView {

  NodeId nodeId();

  /// The newest metadata that this node has applied. Immutable.
  MetadataState metadata();

  /// Calls `listener` after each change of [#metadata], on a thread that it must not block.
  void onMetadataChange(Runnable listener);

  /// Completes with true when `node` has applied all the metadata that this node has, or with false
  /// after a few seconds. Never fails.
  CompletionStage<Boolean> awaitMetadata(NodeId node);

  /// Whether a node appears to be up and reachable from this one. This is a hint, and can be wrong
  /// either way for a few seconds.
  boolean isLive(NodeId node);

  /// Whether clients may be sent to a node: it is [live][#isLive], or only this node's link to it
  /// appears to be broken.
  default boolean isServing(NodeId node) {
    return isLive(node);
  }

  /// Whether this node lost a node by a timeout, with no sign that its process has ended. That
  /// node's clients may still hold open connections to it.
  default boolean isSilent(NodeId node) {
    return false;
  }

  /// Whether this node has long been unable to replicate with most of the nodes that are running.
  default boolean isCutOff() {
    return false;
  }

  /// The node that leads a partition, or null while its segment is being sealed, or its writer has
  /// restarted or does not appear to [serve][#isServing].
  default @Nullable NodeRecord leader(MetadataState state, PartitionRecord partition) {
    SegmentRecord last = partition.last();
    if (!(last.state() instanceof SegmentState.Open)) {
      return null;
    }
    NodeRecord node = state.node(last.writer().node());
    return node != null && node.writer().equals(last.writer()) && isServing(node.id())
        ? node
        : null;
  }

  /// The `host:port` of a node's native listener; null if it has none or is not in the cluster.
  @Nullable String nativeAddress(NodeId node);
}
