package io.floe.http.listener;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;

/// Notices that a client has closed its connection while its request is handled. Jetty does not
/// read from a socket during that time.
///
/// Thread-safety: [#hasLeft] is for the handler's thread, after the body has been read.
final class Departure {
  /// A client may close only its own direction, and still wait for a prompt response.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final EndPoint client;
  private long nextPollNanos = System.nanoTime() + GRACE_NANOS;
  private boolean hasLeft;
  private volatile boolean hasTakenInput;

  Departure(EndPoint client) {
    this.client = client;
  }

  boolean hasLeft() {
    long nowNanos = System.nanoTime();
    if (!hasLeft && nowNanos - nextPollNanos >= 0) {
      nextPollNanos = nowNanos + POLL_NANOS;
      try {
        int count = client.fill(BufferUtil.allocate(4_096));
        hasLeft = count < 0;
        if (count > 0) {
          hasTakenInput = true;
        }
      } catch (IOException _) {
        hasLeft = true;
      }
    }
    return hasLeft;
  }

  /// Whether it has read bytes of a pipelined request. The response must then close the connection,
  /// which tells the client to send that request again.
  boolean hasTakenInput() {
    return hasTakenInput;
  }
}
