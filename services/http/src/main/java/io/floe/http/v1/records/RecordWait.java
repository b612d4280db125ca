package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Waits for a record in any of several partitions.
final class RecordWait {
  static final PeerOperation<Request, Boolean> OPERATION =
      new PeerOperation<>("await-records", Request.class, Boolean.class, RecordWait::answer);

  /// A wait on one leader cannot be cancelled when another has a record. Short waits keep the
  /// abandoned ones few, and let a long poll notice a new leader.
  private static final long MILLIS_MAX = 1_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private RecordWait() {}

  /// @param isCommitted null from a node of a release without transactions
  record Request(
      UUID topic, Map<Integer, Long> offsets, long millis, @Nullable Boolean isCommitted) {}

  /// Returns when a partition may have grown beyond its offset, or after at most `millis`.
  static void await(
      Call call, TopicRecord topic, Map<Integer, Long> offsets, boolean isCommitted, long millis) {
    long waitMillis = Math.min(millis, MILLIS_MAX);
    CompletableFuture<Boolean> any = new CompletableFuture<>();
    Leaders.group(call, topic, offsets.keySet())
        .forEach(
            (leader, led) -> {
              Map<Integer, Long> own = new HashMap<>(offsets);
              own.keySet().retainAll(Set.copyOf(led));
              Request request = new Request(topic.id().value(), own, waitMillis, isCommitted);
              var _ = OPERATION.send(call, leader, request, TIMEOUT).thenAccept(any::complete);
            });
    Await.read(any.completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS));
  }

  /// Completes `woken` when there is more to read than `offset`.
  static PartitionLog.Wait beyond(
      PartitionLog log, long offset, boolean isCommitted, CompletableFuture<Boolean> woken) {
    Runnable wake = () -> woken.complete(true);
    return isCommitted ? log.awaitStableBeyond(offset, wake) : log.awaitBeyond(offset, wake);
  }

  private static Boolean answer(Call call, Request request) {
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    List<PartitionLog.Wait> waits = new ArrayList<>();
    try {
      request
          .offsets()
          .forEach(
              (partition, offset) -> {
                PartitionLog log = Leaders.local(call, request.topic(), partition);
                if (log != null) {
                  waits.add(beyond(log, offset, Boolean.TRUE.equals(request.isCommitted()), woken));
                }
              });
      return Await.read(woken.completeOnTimeout(false, request.millis(), TimeUnit.MILLISECONDS));
    } finally {
      waits.forEach(PartitionLog.Wait::close);
    }
  }
}
