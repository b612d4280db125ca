package io.floe.transport;

/// Finds a time before which everything that a lane accepted has left this node. It notes the end
/// of the lane's log, and notes it again when the publication has passed it.
///
/// Units: positions of a publication; nanoseconds of a monotonic clock. Thread-safety: [#follow]
/// the transport's thread; [#deliveredNanos] any thread.
final class Delivery {
  private long publication;
  private long notedPosition;
  private long notedNanos;
  private volatile long deliveredNanos;

  Delivery(long nowNanos) {
    notedNanos = nowNanos;
    deliveredNanos = nowNanos;
  }

  long deliveredNanos() {
    return deliveredNanos;
  }

  /// @param loggedNanos all that was accepted before it lies below `endPosition`
  void follow(long current, long endPosition, long passedPosition, long loggedNanos) {
    if (current == publication) {
      if (passedPosition < notedPosition) {
        return;
      }
      deliveredNanos = notedNanos;
    }
    // A position of another publication says nothing about the noted one.
    publication = current;
    notedPosition = endPosition;
    notedNanos = loggedNanos;
  }
}
