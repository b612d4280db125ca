package io.floe.api.log;

import io.floe.api.Caller;
import io.floe.api.limits.LimitRefusals;
import io.floe.model.ClusterClock;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Appends and reads on one node.
///
/// A [PartitionLog] is obtained for a caller and acts for that caller, so that the data path passes
/// no further argument. Do not share one between callers.
///
/// A caller without any right to a topic gets none of its partitions, as if this node had none. A
/// listener therefore asks `Access` first, to answer with the right error.
///
/// Thread-safety: any thread; no method blocks.
public interface Log extends MetadataView {

  /// The partition, or null if this node is not its leader.
  @Nullable PartitionLog partition(Caller caller, PartitionId id);

  /// This node's follower replica of a partition, for nearby readers; null if it has none.
  @Nullable PartitionReplica replica(Caller caller, PartitionId id);

  /// Passes appends on to whichever node leads the partition then; null if this log cannot.
  default @Nullable AppendTarget relay(Caller caller, PartitionId id) {
    return null;
  }

  /// The state of a schedule partition; null unless this node leads it.
  default @Nullable ScheduleStatus schedule(Caller caller, PartitionId id) {
    return null;
  }

  /// Reads a key's committed records, as they were at some moment during the call. Only the
  /// partition's leader answers. Fails with [KeyReadException], or with `AccessDeniedException`
  /// without READ. Callbacks must not block.
  default CompletionStage<KeyPage> readKey(Caller caller, PartitionId id, KeyQuery query) {
    return CompletableFuture.failedStage(
        new KeyReadException(KeyReadException.Kind.INVALID, "this log has no key indexes"));
  }

  /// The state of this node's key index of a partition; null if it has none.
  default @Nullable KeyIndexStatus keyIndex(Caller caller, PartitionId id) {
    return null;
  }

  /// Allocates a producer id that is unique in the cluster, forever. Fails with
  /// `AccessDeniedException` for a caller that may write no topic.
  CompletionStage<Long> nextProducerId(Caller caller);

  /// What this node has counted of a topic since its start.
  default RackBytes rackBytes(TopicId topic) {
    return RackBytes.NONE;
  }

  /// The cluster's time of day. The default is for logs in memory.
  default ClusterClock clock() {
    return ClusterClock.SYSTEM;
  }

  /// What [Admission] needs for topics with `floe.schema.validation`.
  default SchemaValidation schemaValidation() {
    return SchemaValidation.UNAVAILABLE;
  }

  /// Where this node's components report the requests that they refuse because of a limit.
  default LimitRefusals refusals() {
    return LimitRefusals.LOG_ONLY;
  }
}
