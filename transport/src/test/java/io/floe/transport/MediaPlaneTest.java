package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.ExclusivePublication;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MediaPlaneTest {
  @Test
  void waitsForADriverThatIsLateWithTheLastFrame(@TempDir Path directory) throws Exception {
    AtomicBoolean mustStall = new AtomicBoolean();
    CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    Runnable onDriverWork =
        () -> {
          if (mustStall.get()) {
            stalled.complete(true);
            resumed.join();
          }
        };
    try (Station b = Station.start(2)) {
      try (MediaPlane plane = launch(directory, onDriverWork)) {
        ExclusivePublication control = connect(plane, b.transport.address(), Lane.CONTROL);
        // Too short for a frame, so b counts it as refused.
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[3]);
        mustStall.set(true);
        long first = control.offer(bytes);
        Station.await("the stall", stalled::isDone);
        long last = control.offer(bytes);
        resumed.completeOnTimeout(true, 100, TimeUnit.MILLISECONDS);
        plane.awaitSent(control, System.nanoTime() + Duration.ofSeconds(60).toNanos());
        assertThat(resumed).isDone();
        assertThat(first).isPositive().isLessThan(last);
      }
      Station.await("both frames", () -> b.transport.statistics().framesRefused() == 2);
    }
  }

  static MediaPlane launch(Path directory, Runnable onDriverWork) {
    return MediaPlane.launch(
        Station.settings(1, 1).build(),
        directory.resolve("driver"),
        Station.ANY,
        (_, _) -> {},
        _ -> {},
        onDriverWork,
        () -> {},
        new UdpCounters(),
        () -> {},
        _ -> {});
  }

  static ExclusivePublication connect(MediaPlane plane, DataAddress to, int lane) {
    long registration =
        plane.addPublication(new InetSocketAddress(to.host(), to.port()), lane, 1 << 20);
    Station.await(
        "the connection",
        () -> {
          plane.work();
          ExclusivePublication publication = plane.publication(registration);
          return publication != null
              && publication.isConnected()
              && publication.availableWindow() > 0;
        });
    return Objects.requireNonNull(plane.publication(registration));
  }

  @Test
  void theClientWaitsForItsDriverAsLongAsTheProcessMayPause() {
    TransportSettings settings = Station.settings(1, 1).pauseMax(Duration.ofSeconds(90)).build();

    var client = MediaPlane.clientContext(settings, Path.of("unused"), _ -> {});

    assertThat(client.driverTimeoutMs()).isEqualTo(90_000);
  }
}
