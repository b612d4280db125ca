package io.floe.gateway.kafka.fetch;

import io.floe.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Notices a client that was sent to a follower for an evicted record, and has come back without
/// it. That follower probably cannot reach the object store, so the leader serves the client for a
/// while.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: any thread.
final class ReturnedReaders {
  static final long SERVED_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// A reader that is forgotten is only sent away once more.
  private static final int READERS_MAX = 16_384;

  private record Reader(long connection, PartitionId partition) {}

  private sealed interface State {}

  private record Redirected(long offset) implements State {}

  private record Returned(long sinceNanos) implements State {}

  private final SequencedMap<Reader, State> readers = new LinkedHashMap<>();

  synchronized void redirected(long connection, PartitionId partition, long offset) {
    readers.putLast(new Reader(connection, partition), new Redirected(offset));
    if (readers.size() > READERS_MAX) {
      readers.pollFirstEntry();
    }
  }

  /// Whether the leader should serve a fetch of an evicted record itself.
  synchronized boolean hasReturned(
      long connection, PartitionId partition, long offset, long nowNanos) {
    Reader reader = new Reader(connection, partition);
    State state = readers.get(reader);
    if (state instanceof Redirected(long from) && from == offset) {
      readers.putLast(reader, new Returned(nowNanos));
      return true;
    }
    return state instanceof Returned(long sinceNanos) && nowNanos - sinceNanos < SERVED_NANOS;
  }
}
