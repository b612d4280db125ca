package io.floe.api.peer;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/// One kind of request to partition leaders: its codec, its transport and its timeout.
@FunctionalInterface
public interface LeaderRequest<A> {

  /// Sends one request to a node, which may be this one. The stage must complete within a timeout.
  /// An exception from this method itself ends the whole call.
  ///
  /// @return the outcomes; a partition may be omitted only if the node did nothing for it
  CompletionStage<Map<PartitionId, LeaderOutcome<A>>> send(
      NodeId leader, List<PartitionId> partitions);

  /// The most partitions in one request to a node.
  default int partitionsMax(NodeId leader) {
    return Integer.MAX_VALUE;
  }

  /// The outcome for all partitions of a request whose stage failed. An exception from this method
  /// ends the whole call.
  default LeaderOutcome<A> failed(Throwable cause) {
    String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    return cause instanceof PeerRpcException call && call.isUndone()
        ? new LeaderOutcome.NotDone<>(reason)
        : new LeaderOutcome.Unknown<>(reason);
  }

  /// A request for one partition that runs on the caller's thread. One instance serves all calls,
  /// and `Q` holds what differs between them, so that a call needs no closure.
  interface Blocking<Q, A> {
    /// Sends one request to a node, which may be this one, and waits for its outcome.
    LeaderOutcome<A> send(NodeId leader, Q request, long deadlineNanos);

    /// Waits between two attempts. It may return early, for example when the metadata changes.
    void pause(long nanos) throws InterruptedException;
  }
}
