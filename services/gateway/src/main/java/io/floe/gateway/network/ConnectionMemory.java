package io.floe.gateway.network;

import io.floe.api.limits.Limit;
import io.floe.api.security.Login;
import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.jspecify.annotations.Nullable;

/// Checks the size of each request of one connection, and provides its buffer.
///
/// Before its login a connection gets one small heap buffer at a time and none of the shared
/// [RequestMemory]. Strangers therefore cannot starve the clients that have logged in, and a login
/// does not wait for memory.
///
/// Thread-safety: [#release] from any thread; the rest on the connection's network thread.
final class ConnectionMemory implements MemoryPool {
  /// The first two bytes of a TLS handshake record.
  private static final int TLS_HANDSHAKE = 0x1603;

  private final Session session;
  private final RequestMemory shared;
  private final int requestBytesMax;

  private volatile @Nullable ByteBuffer own;

  /// Kafka's selector tries the request once more while it closes the connection.
  private boolean hasReportedLimit;

  ConnectionMemory(Session session, RequestMemory shared, int requestBytesMax) {
    this.session = session;
    this.shared = shared;
    this.requestBytesMax = requestBytesMax;
  }

  @Override
  public ByteBuffer tryAllocate(int sizeBytes) {
    boolean isLoggedIn = session.login() != null;
    int bytesMax = isLoggedIn ? requestBytesMax : session.listener().loginLimits().frameBytesMax();
    if (sizeBytes > bytesMax) {
      throw tooLarge(sizeBytes, bytesMax, isLoggedIn);
    }
    if (isLoggedIn) {
      return shared.tryAllocate(sizeBytes);
    }
    ByteBuffer buffer = ByteBuffer.allocate(sizeBytes);
    own = buffer;
    return buffer;
  }

  private InvalidReceiveException tooLarge(int sizeBytes, int bytesMax, boolean isLoggedIn) {
    Listener listener = session.listener();
    if (!listener.hasTls() && sizeBytes >>> 16 == TLS_HANDSHAKE) {
      String reason =
          "the client speaks TLS, but this listener does not; it needs security.protocol="
              + listener.protocol();
      session.fail(null, Login.CERTIFICATE, reason);
      return new InvalidReceiveException(reason);
    }
    String reason =
        "a request of %d bytes, at most %d are taken %s"
            .formatted(
                sizeBytes,
                bytesMax,
                isLoggedIn
                    ? "(floe.gateway.request-bytes-max)"
                    : "before a login (floe.security.authentication.frame-bytes-max)");
    if (!hasReportedLimit) {
      hasReportedLimit = true;
      Limit limit = isLoggedIn ? Limit.KAFKA_REQUEST_BYTES : Limit.LOGIN_FRAME_BYTES;
      listener.refusals().record(limit, reason, session.caller());
    }
    if (!isLoggedIn) {
      session.fail(null, Login.NONE, reason);
    }
    return new InvalidReceiveException(reason);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Buffers with equal contents are not the same.
  public void release(ByteBuffer buffer) {
    if (buffer == own) {
      own = null;
    } else {
      shared.release(buffer);
    }
  }

  @Override
  public long size() {
    return shared.size();
  }

  @Override
  public long availableMemory() {
    return shared.availableMemory();
  }

  @Override
  public boolean isOutOfMemory() {
    return shared.isOutOfMemory();
  }
}
