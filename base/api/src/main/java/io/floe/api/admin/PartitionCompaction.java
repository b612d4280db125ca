package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.metadata.CompactionState.Pass;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The compaction of one partition, as its leader sees it.
///
/// @param cleanBytes size of the segments below the clean offset
/// @param dirtyBytes size of the sealed segments after them that a pass may cover now
/// @param progress of the running pass, from 0 to 1
/// @param problem why a pass cannot start or did not reach its end
/// @param requests the recent ones that this leader has accepted
public record PartitionCompaction(
    int partition,
    NodeId leader,
    State state,
    long cleanOffset,
    long cleanBytes,
    long dirtyBytes,
    double progress,
    @Nullable Pass lastPass,
    @Nullable String problem,
    List<Request> requests) {

  public PartitionCompaction {
    requests = List.copyOf(requests);
  }

  /// The order is part of the format between nodes.
  public enum State {
    IDLE,
    /// A pass is due or was requested, and waits for its turn.
    QUEUED,
    SCANNING,
    REWRITING,
    /// A pass is due, but cannot go on.
    BLOCKED,
    /// The leader did not answer, so the sizes are unknown.
    UNKNOWN;

    public boolean isRunning() {
      return this == SCANNING || this == REWRITING;
    }
  }

  public record Request(long id, RequestState state) {
    /// A random positive id that survives a conversion to a JSON number.
    public static long newId() {
      return ThreadLocalRandom.current().nextLong(1, 1L << 53);
    }
  }

  /// What became of a request for a pass. The order is part of the format between nodes.
  public enum RequestState {
    PENDING,
    /// The pass has reached its end, or there was nothing to do.
    ENDED,
    /// The pass has stopped early; `problem` says why.
    FAILED,
    /// The leader does not know the request, usually because it is a new one. Start again.
    LOST,
    /// The leader did not answer. Ask again.
    UNKNOWN
  }

  /// The state of a request that was given to [CompactionAdmin#start].
  public RequestState stateOf(long request) {
    return requests.stream()
        .filter(each -> each.id() == request)
        .map(Request::state)
        .findFirst()
        .orElse(state == State.UNKNOWN ? RequestState.UNKNOWN : RequestState.LOST);
  }

  public double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
  }
}
