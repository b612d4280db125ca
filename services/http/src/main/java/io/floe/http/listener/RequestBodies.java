package io.floe.http.listener;

import io.floe.api.limits.Limit;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/// Reads the bodies of requests within the limits on size, memory and time. Memory is taken as
/// bytes arrive, so a client cannot reserve it with a `Content-Length` alone.
///
/// Thread-safety: any thread.
final class RequestBodies implements MetricSource {
  private static final String POOL = "http-requests";

  /// Enough for a large token.
  private static final int LOGIN_BYTES_MAX = 16 << 10;

  private final Limits limits;
  private final Semaphore freeBytes;

  RequestBodies(Limits limits) {
    this.limits = limits;
    this.freeBytes = new Semaphore(limits.requestMemoryBytes());
  }

  /// Blocks until the body has arrived, and counts its memory until the handler returns.
  ///
  /// @param isLogin whether the sender is still unknown, and gets only a small body
  ApiResponse withBody(Request request, boolean isLogin, Function<byte[], ApiResponse> handler) {
    String encoding = request.getHeaders().get(HttpHeader.CONTENT_ENCODING);
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new Problem(
          415,
          "unsupported-encoding",
          "Content-Encoding %s is not supported; send the body uncompressed"
              .formatted(Problem.quote(encoding)));
    }
    String transfer = String.join(",", request.getHeaders().getValuesList("Transfer-Encoding"));
    if (!transfer.isEmpty() && !transfer.equalsIgnoreCase("chunked")) {
      throw new Problem(400, "malformed-request", "Transfer-Encoding must be chunked");
    }
    requireAllowedSize(request.getLength(), isLogin);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      read(request, body, isLogin);
      return handler.apply(body.toByteArray());
    } finally {
      freeBytes.release(body.size());
    }
  }

  private void read(Request request, ByteArrayOutputStream body, boolean isLogin) {
    EndPoint socket = request.getConnectionMetaData().getConnection().getEndPoint();
    long deadlineNanos = System.nanoTime() + limits.receiveTimeout().toNanos();
    byte[] buffer = new byte[8192];
    // Not closed: that would fail the request, and the response could not be sent.
    InputStream in = Content.Source.asInputStream(request);
    try {
      for (int count = 0; count >= 0; count = in.read(buffer)) {
        requireAllowedSize((long) body.size() + count, isLogin);
        if (!freeBytes.tryAcquire(count)) {
          throw Problem.requestMemoryFull(limits.requestMemoryBytes());
        }
        body.write(buffer, 0, count);
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
          throw timedOut();
        }
        socket.setIdleTimeout(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
      }
    } catch (IOException | RuntimeException e) {
      if (e instanceof Problem problem) {
        throw problem;
      }
      throw deadlineNanos - System.nanoTime() <= 0
          ? timedOut()
          : new Problem(400, "malformed-request", "the body ends early, or has a malformed chunk");
    } finally {
      socket.setIdleTimeout(0);
    }
  }

  private Problem timedOut() {
    return new Problem(
        408,
        "request-timeout",
        "the body did not arrive within floe.http.receive-timeout (%d ms)"
            .formatted(limits.receiveTimeout().toMillis()));
  }

  private void requireAllowedSize(long bytes, boolean isLogin) {
    if (isLogin && bytes > LOGIN_BYTES_MAX) {
      throw new Problem(
              413,
              "body-too-large",
              "the body of a login is larger than " + LOGIN_BYTES_MAX + " bytes")
          .exceeding(Limit.HTTP_REQUEST_PARTS, LOGIN_BYTES_MAX);
    }
    if (bytes > limits.bodyBytesMax()) {
      throw Problem.bodyTooLarge(limits.bodyBytesMax());
    }
  }

  @Override
  public void collect(MetricSink sink) {
    int limit = limits.requestMemoryBytes();
    sink.value(Metric.BUFFER_USED_BYTES, limit - freeBytes.availablePermits(), POOL);
    sink.value(Metric.BUFFER_LIMIT_BYTES, limit, POOL);
  }
}
