package io.floe.http.listener;

import io.floe.api.Caller;
import io.floe.api.metrics.RequestMetrics;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.IcebergApi;
import io.floe.http.rest.RegistryApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// One request, from its headers until its response is written.
///
/// Thread-safety: any thread. The first answer counts, so a stop can answer for a handler.
final class Exchange {
  /// A smaller response fits one packet anyway.
  private static final int COMPRESSED_BYTES_MIN = 1400;

  private final Request request;
  private final Response response;
  private final Callback callback;
  private final String method;
  private final String route;
  private final Connection connection;
  private final Departure departure;
  private final Connections connections;
  private final RequestMetrics counts;
  private final long startNanos = System.nanoTime();
  private final AtomicBoolean isAnswered = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /// @param route the request's name in metrics
  Exchange(
      Request request,
      Response response,
      Callback callback,
      String route,
      Connections connections,
      RequestMetrics counts) {
    this.request = request;
    this.response = response;
    this.callback = callback;
    this.method = method(request);
    this.route = route;
    this.connection = request.getConnectionMetaData().getConnection();
    this.departure = new Departure(connection.getEndPoint());
    this.connections = connections;
    this.counts = counts;
    connections.handling(connection);
  }

  /// HEAD is answered as GET, and Jetty leaves out the body.
  static String method(Request request) {
    return request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
  }

  /// The sender, as far as its socket tells.
  Caller sender() {
    return new Caller("an HTTP client", Request.getRemoteAddr(request), Listener.NAME, "");
  }

  boolean isGet() {
    return method.equals("GET");
  }

  /// Until [#handle], the connection has a deadline and may be replaced by a new one.
  void awaitLogin() {
    connections.receiving(connection);
  }

  /// The sender has logged in.
  void handle() {
    connections.loggedIn(connection);
    connections.handling(connection);
  }

  boolean isAnswered() {
    return isAnswered.get();
  }

  /// Whether nobody waits for the handler any more. Only for its thread, once it has the body.
  boolean isAbandoned() {
    return isAnswered() || departure.hasLeft();
  }

  /// Completes when the response is written, or the client is gone.
  CompletableFuture<?> ended() {
    return ended;
  }

  /// Starts to write the response.
  void answer(ApiResponse answer) {
    if (isAnswered.getAndSet(true)) {
      return;
    }
    String error =
        answer.status() < 400 ? RequestMetrics.NO_ERROR : Integer.toString(answer.status());
    counts.record(route, error, startNanos);
    try {
      ByteBuffer body = ByteBuffer.wrap(prepare(converted(answer)));
      boolean hasUnreadBody = hasUnreadBody();
      if (hasUnreadBody || departure.hasTakenInput()) {
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
      }
      connections.sending(connection);
      response.write(
          true, body, Callback.from(hasUnreadBody ? this::discardBody : this::end, this::fail));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /// The answer in the form of the API that was asked.
  private ApiResponse converted(ApiResponse answer) {
    String path = Objects.toString(request.getHttpURI().getPath(), "");
    if (IcebergApi.contains(path)) {
      return IcebergApi.converted(answer, request.getMethod().equals("HEAD"));
    }
    return RegistryApi.contains(path) ? RegistryApi.converted(answer) : answer;
  }

  private boolean hasUnreadBody() {
    Content.Chunk next = request.read();
    if (next == null) {
      return true;
    }
    next.release();
    return !next.isLast();
  }

  private void end() {
    connections.idle(connection);
    ended.complete(true);
    callback.succeeded();
  }

  /// Closing a socket with unread bytes resets the connection, and a client that reads only after
  /// it has sent its whole body would never see why that was refused.
  private void discardBody() {
    connections.receiving(connection);
    ended.complete(true);
    try {
      Content.Source.consumeAll(request, Callback.from(callback::succeeded));
    } catch (RuntimeException e) {
      callback.failed(e); // At a stop, the handler may still be waiting for the body.
    }
  }

  private void fail(Throwable cause) {
    ended.complete(true);
    callback.failed(cause);
  }

  /// Sets the status and headers, and returns the body as it is to be sent.
  private byte[] prepare(ApiResponse answer) {
    response.setStatus(answer.status());
    HttpFields.Mutable headers = response.getHeaders();
    BrowserPolicy.HEADERS.forEach(headers::put);
    answer.headers().forEach(headers::put);
    byte[] body = answer.body();
    if (body.length >= COMPRESSED_BYTES_MIN) {
      headers.add(HttpHeader.VARY, "Accept-Encoding");
      if (request.getHeaders().getQualityCSV(HttpHeader.ACCEPT_ENCODING).contains("gzip")) {
        headers.put(HttpHeader.CONTENT_ENCODING, "gzip");
        return gzip(body);
      }
    }
    return body;
  }

  private static byte[] gzip(byte[] bytes) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new FastGzip(compressed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 8192);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
