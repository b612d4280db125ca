package io.floe.consensus.replication.core;

import io.floe.model.batch.BatchInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Requests that wait for a coordinator, in arrival order for each producer. They have no offsets.
/// One request is accepted however large it is.
///
/// Thread-safety: none.
final class HeldRequests {
  /// @param transactionalId null for a marker or a batch outside a transaction
  record Request(long token, BatchInfo batch, @Nullable String transactionalId) {}

  private final int countMax;
  private final long bytesMax;
  private final Map<Long, List<Request>> byProducer = new LinkedHashMap<>();
  private int count;
  private long bytes;

  HeldRequests(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
  }

  int count() {
    return count;
  }

  boolean contains(long producerId) {
    return count > 0 && byProducer.containsKey(producerId);
  }

  /// Returns false if there is no room.
  boolean offer(Request request) {
    int sizeBytes = request.batch().sizeBytes();
    if (count >= countMax || (count > 0 && bytes + sizeBytes > bytesMax)) {
      return false;
    }
    byProducer.computeIfAbsent(request.batch().producerId(), _ -> new ArrayList<>()).add(request);
    count++;
    bytes += sizeBytes;
    return true;
  }

  List<Request> remove(long producerId) {
    List<Request> removed = count == 0 ? null : byProducer.remove(producerId);
    if (removed == null) {
      return List.of();
    }
    for (Request request : removed) {
      count--;
      bytes -= request.batch().sizeBytes();
    }
    return removed;
  }

  List<Request> removeAll() {
    List<Request> removed = new ArrayList<>(count);
    byProducer.values().forEach(removed::addAll);
    byProducer.clear();
    count = 0;
    bytes = 0;
    return removed;
  }
}
