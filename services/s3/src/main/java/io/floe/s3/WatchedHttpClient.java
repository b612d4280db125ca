package io.floe.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/// Aborts an attempt that makes no progress, so that the SDK repeats it on another connection.
///
/// A socket's timeout covers only reads: a write blocks for as long as the server keeps the
/// connection open. The SDK's attempt timeout would limit a whole upload, and interrupts its
/// thread, which closes the file channel of a segment.
///
/// Thread-safety: any thread that may block.
final class WatchedHttpClient implements SdkHttpClient {
  /// Time is counted in checks, so that a pause of the process counts as only one of them.
  private static final int CHECKS = 10;

  /// A response that brings less than this within the limit would never end.
  private static final int RESPONSE_STEP_BYTES = 16 << 10;

  private final SdkHttpClient client;
  private final Duration limit;
  private final ScheduledThreadPoolExecutor timer = newTimer();
  private final Set<Attempt> running = ConcurrentHashMap.newKeySet();

  WatchedHttpClient(SdkHttpClient client, Duration limit) {
    this.client = client;
    this.limit = limit;
  }

  private static ScheduledThreadPoolExecutor newTimer() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("floe-s3-timeouts").factory());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(1, TimeUnit.MINUTES);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new Attempt(request);
  }

  /// Ends the timer's thread, and the attempts that are running.
  @Override
  public void close() {
    timer.shutdown();
    running.forEach(Attempt::abortInBackground);
    client.close();
  }

  private final class Attempt implements ExecutableHttpRequest {
    private final ExecutableHttpRequest request;
    private final AtomicInteger idleChecks = new AtomicInteger();
    private volatile boolean isStalled;

    Attempt(HttpExecuteRequest original) {
      request =
          client.prepareRequest(
              HttpExecuteRequest.builder()
                  .request(original.httpRequest())
                  .contentStreamProvider(
                      original.contentStreamProvider().map(this::watched).orElse(null))
                  .build());
    }

    /// The HTTP client reads the next bytes only when the socket has taken the last ones.
    private ContentStreamProvider watched(ContentStreamProvider content) {
      return () ->
          new CountingStream(content.newStream()) {
            @Override
            void count(int sizeBytes) {
              idleChecks.set(0);
            }
          };
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      Future<?> checks = watch();
      try {
        HttpExecuteResponse response = request.call();
        return HttpExecuteResponse.builder()
            .response(response.httpResponse())
            .responseBody(response.responseBody().map(this::paced).orElse(null))
            .build();
      } catch (IOException | IllegalStateException e) {
        if (isStalled) {
          throw new SocketTimeoutException(
              "the request made no progress for " + limit.toSeconds() + " s");
        }
        throw e;
      } finally {
        checks.cancel(false);
        running.remove(this);
      }
    }

    private Future<?> watch() throws IOException {
      long periodNanos = limit.toNanos() / CHECKS;
      running.add(this);
      try {
        return timer.scheduleWithFixedDelay(
            this::check, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        running.remove(this);
        throw new IOException("the client is closed", e);
      }
    }

    private void check() {
      if (idleChecks.incrementAndGet() == CHECKS + 1) {
        isStalled = true;
        abortInBackground();
      }
    }

    /// Closing a TLS connection may block, and must not delay the other attempts.
    private void abortInBackground() {
      Thread.ofVirtual().name("floe-s3-abort").start(request::abort);
    }

    /// Each read has the socket's timeout, so the reader can check the rate itself.
    private AbortableInputStream paced(AbortableInputStream body) {
      InputStream paced =
          new CountingStream(body) {
            private long stepStartNanos = System.nanoTime();
            private long stepBytes;

            @Override
            void count(int sizeBytes) throws IOException {
              stepBytes += sizeBytes;
              if (stepBytes >= RESPONSE_STEP_BYTES) {
                stepBytes = 0;
                stepStartNanos = System.nanoTime();
              } else if (System.nanoTime() - stepStartNanos > limit.toNanos()) {
                body.abort();
                throw new SocketTimeoutException(
                    "the response brought only %d bytes in %d s"
                        .formatted(stepBytes, limit.toSeconds()));
              }
            }
          };
      return AbortableInputStream.create(paced, body);
    }

    @Override
    public void abort() {
      request.abort();
    }
  }

  private abstract static class CountingStream extends FilterInputStream {
    CountingStream(InputStream in) {
      super(in);
    }

    abstract void count(int sizeBytes) throws IOException;

    @Override
    public int read() throws IOException {
      int next = in.read();
      if (next >= 0) {
        count(1);
      }
      return next;
    }

    @Override
    public int read(byte[] target, int start, int length) throws IOException {
      int sizeBytes = in.read(target, start, length);
      if (sizeBytes > 0) {
        count(sizeBytes);
      }
      return sizeBytes;
    }
  }
}
