package io.floe.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException.Kind;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class S3TimeoutsTest extends FakeS3Fixture {
  /// More than the buffers of two sockets hold.
  private static final ObjectBody LARGE = ObjectBody.of(new byte[48 << 20]);

  private ObjectStore open(Duration stallLimit) {
    return open(server.endpoint(), keysFile, stallLimit, LONG);
  }

  @Test
  @Timeout(60)
  void failsAPutThatTheServerStopsReading() {
    ObjectStore store = open(Duration.ofMillis(200));
    server.stallPuts(_ -> true);

    assertFails(Kind.UNAVAILABLE, "cannot write s3://floe/prod/a", () -> store.put("a", LARGE));

    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void closingTheStoreEndsAStalledPut() throws Exception {
    ObjectStore store = open();
    CountDownLatch stalled = new CountDownLatch(1);
    server.stallPuts(
        _ -> {
          stalled.countDown();
          return true;
        });
    var put =
        CompletableFuture.runAsync(
            () -> assertFails(Kind.UNAVAILABLE, "cannot write", () -> store.put("a", LARGE)),
            task -> new Thread(task).start());
    assertThat(stalled.await(1, TimeUnit.MINUTES)).isTrue();

    store.close();

    put.get(LONG.toSeconds() / 2, TimeUnit.SECONDS);
  }

  @Test
  @Timeout(60)
  void failsAResponseThatTrickles() {
    server.serve(
        "/floe/prod/a",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Range", "bytes 0-99999/100000");
          exchange.sendResponseHeaders(206, 100_000);
          for (int i = 0; i < 100_000; i++) {
            exchange.getResponseBody().write(0);
            exchange.getResponseBody().flush();
            LockSupport.parkNanos(20_000_000);
          }
        });
    ObjectStore store = open(Duration.ofMillis(200));

    assertFails(Kind.UNAVAILABLE, "cannot read", () -> read(store, "a", 0, 100_000));
  }

  @Test
  @Tag("full")
  void repeatsAStalledPutOnAnotherConnection() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    server.stallPuts(_ -> attempts.incrementAndGet() == 1);

    open(Duration.ofSeconds(4)).put("a", LARGE);

    assertThat(server.objects.get("prod/a")).hasSize((int) LARGE.sizeBytes());
    assertThat(attempts).hasValue(2);
  }

  @Test
  @Tag("full")
  void letsAPutThatAdvancesTakeLongerThanTheLimit() throws Exception {
    byte[] bytes = new byte[60_000];
    // Over HTTP, the SDK reads the body once more, for its signature.
    ObjectBody slow =
        new ObjectBody(
            bytes.length,
            ObjectBody.of(bytes).md5(),
            () ->
                new ByteArrayInputStream(bytes) {
                  @Override
                  public synchronized int read(byte[] target, int start, int length) {
                    LockSupport.parkNanos(100_000_000);
                    return super.read(target, start, Math.min(length, 1_000));
                  }
                });

    open(Duration.ofSeconds(4)).put("a", slow);

    assertThat(server.requests).hasSize(1);
  }
}
