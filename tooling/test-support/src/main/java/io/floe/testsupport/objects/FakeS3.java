package io.floe.testsupport.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/// An S3 server in memory on loopback, with the habits of servers that tests cannot run. It has one
/// bucket in path style and checks no signature. It also answers as an HTTP proxy before that
/// bucket.
///
/// Thread-safety: any thread.
public final class FakeS3 implements AutoCloseable {
  /// A way to differ from AWS with all rights.
  public enum Quirk {
    /// Status 200 without `Content-Range` if the range covers the object, as Backblaze's API does.
    WHOLE_RANGE_AS_200,
    IGNORES_RANGES,
    CHUNKED,
    /// Status 403 for a missing object, as Ceph if the right to list has a prefix condition.
    HIDES_MISSING,
    VERSIONED,
    DENIES_PUT,
    DENIES_GET,
    DENIES_LIST,
    DENIES_DELETE
  }

  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  public final Set<Quirk> quirks = ConcurrentHashMap.newKeySet();

  /// The headers of each request.
  public final List<Headers> requests = new CopyOnWriteArrayList<>();

  private final HttpServer server;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Predicate<String> stalls = _ -> false;

  public FakeS3() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", this::answer);
    server.start();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /// Replaces the bucket below a path, for example with a credentials service.
  public void serve(String path, HttpHandler handler) {
    if (path.equals("/")) {
      server.removeContext(path);
    }
    server.createContext(path, handler);
  }

  /// Neither reads nor answers the puts of these keys, and keeps their connections open.
  public void stallPuts(Predicate<String> keys) {
    stalls = keys;
  }

  /// Blocks a handler until the server closes.
  public void hang() throws IOException {
    try {
      closed.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new IOException("the server is closed");
  }

  private void answer(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestHeaders());
    String key = exchange.getRequestURI().getPath().replaceFirst("^/[^/]*/?", "");
    String operation = key.isEmpty() ? "LIST" : exchange.getRequestMethod();
    if (operation.equals("PUT") && stalls.test(key)) {
      hang();
    }
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (quirks.contains(Quirk.valueOf("DENIES_" + operation))) {
      fail(exchange, 403, "AccessDenied");
      return;
    }
    switch (operation) {
      case "LIST" -> list(exchange);
      case "GET" -> get(exchange, key);
      case "PUT" -> {
        objects.put(key, body);
        send(exchange, 200, "");
      }
      default -> {
        objects.remove(key);
        if (quirks.contains(Quirk.VERSIONED)) {
          exchange.getResponseHeaders().add("x-amz-delete-marker", "true");
          exchange.getResponseHeaders().add("x-amz-version-id", "3HL4kqCx");
        }
        send(exchange, 204, "");
      }
    }
  }

  private void list(HttpExchange exchange) throws IOException {
    String prefix = exchange.getRequestURI().getQuery().replaceFirst(".*prefix=([^&]*).*", "$1");
    StringBuilder page = new StringBuilder("<ListBucketResult><IsTruncated>false</IsTruncated>");
    objects
        .subMap(prefix, prefix + Character.MAX_VALUE)
        .forEach(
            (key, bytes) ->
                page.append(
                    "<Contents><Key>%s</Key><Size>%d</Size></Contents>"
                        .formatted(key, bytes.length)));
    send(exchange, 200, page + "</ListBucketResult>");
  }

  private void get(HttpExchange exchange, String key) throws IOException {
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      boolean isHidden = quirks.contains(Quirk.HIDES_MISSING);
      fail(exchange, isHidden ? 403 : 404, isHidden ? "AccessDenied" : "NoSuchKey");
      return;
    }
    String[] range =
        Objects.requireNonNull(exchange.getRequestHeaders().getFirst("Range")).split("[=-]", -1);
    int from = Integer.parseInt(range[1]);
    int to = Math.min(bytes.length, Integer.parseInt(range[2]) + 1);
    if (quirks.contains(Quirk.IGNORES_RANGES)
        || (quirks.contains(Quirk.WHOLE_RANGE_AS_200) && to - from == bytes.length)) {
      sendObject(exchange, 200, bytes);
    } else if (from >= to) {
      fail(exchange, 416, "InvalidRange");
    } else {
      exchange
          .getResponseHeaders()
          .add("Content-Range", "bytes %d-%d/%d".formatted(from, to - 1, bytes.length));
      sendObject(exchange, 206, Arrays.copyOfRange(bytes, from, to));
    }
  }

  private void sendObject(HttpExchange exchange, int status, byte[] bytes) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, quirks.contains(Quirk.CHUNKED) ? 0 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private static void fail(HttpExchange exchange, int status, String code) throws IOException {
    exchange.getResponseHeaders().add("Content-Type", "application/xml");
    send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  public static void send(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    closed.countDown();
    server.stop(0);
  }
}
