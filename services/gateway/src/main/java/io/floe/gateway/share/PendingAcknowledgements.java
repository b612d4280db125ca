package io.floe.gateway.share;

import io.floe.api.group.Groups;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.model.share.SharePartitionCore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The acknowledgements of a [SharePartition] that are applied and wait for their write, oldest
/// first. Each result is completed by an action, which runs outside the partition's monitor.
///
/// Thread-safety: none.
final class PendingAcknowledgements {
  private static final long TIMEOUT_MILLIS = (Groups.CALL_TIMEOUT_SECONDS - 2) * 1_000L;

  private record Pending(long write, long sinceMillis, CompletableFuture<Void> result) {}

  private final ArrayDeque<Pending> queue = new ArrayDeque<>();

  void add(long write, long nowMillis, CompletableFuture<Void> result) {
    queue.add(new Pending(write, nowMillis, result));
  }

  /// Confirms those whose write is committed.
  void confirm(SharePartitionCore core, List<Runnable> actions) {
    while (!queue.isEmpty() && core.isCommitted(queue.element().write())) {
      CompletableFuture<Void> result = queue.remove().result();
      actions.add(() -> result.complete(null));
    }
  }

  void expire(long nowMillis, List<Runnable> actions) {
    while (!queue.isEmpty() && nowMillis - queue.element().sinceMillis() > TIMEOUT_MILLIS) {
      actions.add(unknown(queue.remove(), "the group's coordinator did not answer"));
    }
  }

  void close(ShareException cause, List<Runnable> actions) {
    queue.forEach(each -> actions.add(unknown(each, String.valueOf(cause.getMessage()))));
    queue.clear();
  }

  private static Runnable unknown(Pending pending, String reason) {
    String message = "the acknowledgement may or may not take effect: " + reason;
    return () ->
        pending
            .result()
            .completeExceptionally(new ShareException(ShareError.OUTCOME_UNKNOWN, message));
  }
}
