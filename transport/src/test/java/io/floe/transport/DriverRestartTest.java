package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverRestartTest {
  @TempDir Path directory;

  /// The thread stands still for longer than Aeron's client may: the client closes itself.
  @Test
  void aTransportWhoseClientTimedOutComesBackByItself() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2, 1, s -> s.pauseMax(Duration.ofSeconds(3)))) {
      Station.connect(a, b);
      DataAddress address = b.transport.address();
      CountDownLatch isBlocked = new CountDownLatch(1);
      b.first =
          (peer, stream, message) -> {
            isBlocked.countDown();
            try {
              Thread.sleep(3_500);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          };
      a.send(b, StreamKind.DATA, new byte[] {1});
      assertThat(isBlocked.await(60, TimeUnit.SECONDS)).isTrue();
      b.first = null;
      // Offers from other threads while the log buffers go away under them.
      Station.await(
          "the restart",
          () -> {
            b.offer(a, StreamKind.ACKS, 10_000);
            return b.transport.statistics().driverRestarts() > 0;
          });
      b.awaitSession(a);
      Station.await("the new session at a", () -> a.offer(b, StreamKind.DATA, 5) == Offer.SENT);
      Station.await(
          "the message after the restart",
          () -> b.messages.stream().anyMatch(message -> message.bytes().length == 5));
      assertThat(b.transport.address()).isEqualTo(address);
      assertThat(b.failures).isEmpty();
      assertThat(a.failures).isEmpty();
    }
  }

  @Test
  void aProcessThatStoodStillForLongerThanItsDriverMayComesBackByItself() throws Exception {
    pause(Duration.ofSeconds(4), Duration.ofMillis(3_500));
  }

  @Test
  @Tag("full")
  void aProcessThatStoodStillForLessThanItsDriverMayComesBackByItself() throws Exception {
    pause(Duration.ofSeconds(60), Duration.ofSeconds(5));
  }

  private void pause(Duration pauseMax, Duration pause) throws Exception {
    try (Station a =
            Station.start(1, 1, s -> s.peerTimeout(Duration.ofSeconds(2)).directory(directory));
        ChildNode child = ChildNode.start(directory, 2, pauseMax, a.transport.address())) {
      a.transport.peer(child.node, child.address);
      Station.await("a session", () -> a.sessions.containsKey(child.node));
      long before = a.sessions.getOrDefault(child.node, 0L);
      echo(a, child, 1);
      child.signal("STOP");
      Station.await("the loss", () -> !a.sessions.containsKey(child.node));
      Thread.sleep(pause.toMillis());
      a.messages.clear();
      child.signal("CONT");
      Station.await("a new session", () -> a.sessions.getOrDefault(child.node, 0L) > before);
      echo(a, child, 7);
      assertThat(a.messages.stream().filter(message -> message.bytes().length == 1)).isEmpty();
    }
  }

  private static void echo(Station a, ChildNode child, int length) {
    Station.await(
        "the echo of " + length,
        () -> {
          if (a.messages.stream().anyMatch(message -> message.bytes().length == length)) {
            return true;
          }
          // A session that began as the other was about to end may take the message with it.
          a.transport.offer(child.node, StreamKind.DATA, java.nio.ByteBuffer.allocate(length));
          return false;
        });
  }

  @Test
  void anInterruptedThreadIsReported() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      b.first = (peer, stream, message) -> Thread.currentThread().interrupt();
      a.send(b, StreamKind.DATA, new byte[] {1});
      Station.await("the report", () -> !b.failures.isEmpty());
      assertThat(b.failures).hasSize(1);
      assertThat(b.failures.getFirst()).hasMessageContaining("interrupted");
      assertThat(b.offer(a, StreamKind.DATA, 1)).isEqualTo(Offer.CLOSED);
    }
  }
}
