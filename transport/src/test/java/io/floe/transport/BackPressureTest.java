package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackPressureTest {
  @ParameterizedTest
  @EnumSource(
      value = StreamKind.class,
      names = {"DATA", "BULK"})
  void aReceiverThatReleasesNothingHoldsBackItsLaneAlone(StreamKind blocked) throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2, 1, s -> s.heldBytesMax(1 << 20))) {
      Station.connect(a, b);
      b.holding = blocked;
      int sent = 0;
      Offer offer;
      long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      int refusedInARow = 0;
      // Full when refused for half a second on end after the receiver has paused.
      while (refusedInARow < 500 && System.nanoTime() < deadline) {
        offer = a.offer(b, blocked, 10_000);
        if (offer == Offer.SENT) {
          sent++;
          refusedInARow = 0;
        } else {
          assertThat(offer).isEqualTo(Offer.BACK_PRESSURED);
          if (b.statistics(a, blocked).receivePauses() > 0) {
            refusedInARow++;
          }
          LockSupport.parkNanos(1_000_000);
        }
      }

      // The other lanes go on, with long messages as well.
      for (StreamKind other : StreamKind.values()) {
        if (other != blocked) {
          for (int i = 0; i < 50; i++) {
            a.send(b, other, new byte[100_000]);
          }
        }
      }
      b.awaitMessages(100);
      // A driver that was not scheduled may have reported the last of the window only now.
      while (a.offer(b, blocked, 10_000) == Offer.SENT) {
        sent++;
      }
      // Budget, receiver's window and half a term of the sender: no more than that.
      assertThat((long) sent * 10_000).isBetween(1L << 20, (1L << 20) + (2L << 20));
      assertThat(b.held.size() * 10_128L).isLessThanOrEqualTo(1 << 20);
      assertThat(b.statistics(a, blocked).receivePauses()).isPositive();

      AtomicInteger calls = new AtomicInteger();
      a.transport.whenWritable(b.node, blocked, calls::incrementAndGet);
      LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
      assertThat(calls).hasValue(0);
      b.holding = null;
      b.releaseHeld();
      Station.await("the task", () -> calls.get() == 1);
      int all = sent;
      int others = 100;
      Station.await(
          "the rest",
          () -> {
            b.releaseHeld();
            return b.statistics(a, blocked).messagesReceived() == all;
          });
      assertThat(b.messages.stream().filter(m -> m.stream() != blocked).count()).isEqualTo(others);
      assertThat(a.offer(b, blocked, 10_000)).isEqualTo(Offer.SENT);
      assertThat(calls).hasValue(1);
      assertThat(a.events).hasSize(1);
    }
  }

  @Test
  void aMessageLongerThanTheBudgetIsTakenAlone() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2, 1, s -> s.heldBytesMax(1_000))) {
      Station.connect(a, b);
      b.holding = StreamKind.DATA;
      a.send(b, StreamKind.DATA, new byte[500]);
      a.send(b, StreamKind.DATA, new byte[5_000_000]);
      a.transport.offer(b.node, StreamKind.ACKS, ByteBuffer.wrap(new byte[] {1}));
      b.awaitMessage();
      Station.await("the short one", () -> b.held.size() == 1);
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      assertThat(b.held).hasSize(1);
      b.releaseHeld();
      Station.await("the long one", () -> b.held.size() == 1);
      Received held = b.held.peek();
      assertThat(held).isNotNull();
      assertThat(held.bytes().remaining()).isEqualTo(5_000_000);
      b.releaseHeld();
    }
  }

  @Test
  void aLaneIsFullWhilePiecesOfALongMessageAreToGo() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2, 1, s -> s.heldBytesMax(1_000))) {
      Station.connect(a, b);
      b.holding = StreamKind.BULK;
      a.send(b, StreamKind.BULK, new byte[10]);
      assertThat(a.offer(b, StreamKind.BULK, 8 << 20)).isEqualTo(Offer.SENT);
      assertThat(a.offer(b, StreamKind.BULK, 1)).isEqualTo(Offer.BACK_PRESSURED);
      AtomicInteger calls = new AtomicInteger();
      a.transport.whenWritable(b.node, StreamKind.BULK, calls::incrementAndGet);
      Station.await("the first", () -> b.held.size() == 1);
      assertThat(calls).hasValue(0);
      b.holding = null;
      b.releaseHeld();
      assertThat(b.awaitMessage().bytes()).hasSize(8 << 20);
      Station.await("the task", () -> calls.get() == 1);
      a.send(b, StreamKind.BULK, new byte[] {5});
      assertThat(b.awaitMessage().bytes()).containsExactly(5);
    }
  }

  @Test
  void tellsWhenAPeerIsThere() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      AtomicInteger calls = new AtomicInteger();
      a.knows(b);
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.NOT_CONNECTED);
      for (StreamKind stream : StreamKind.values()) {
        a.transport.whenWritable(b.node, stream, calls::incrementAndGet);
      }
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      assertThat(calls).hasValue(0);
      b.knows(a);
      Station.await("the tasks", () -> calls.get() == 3);
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.SENT);
      // It may be written to already: at once.
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      Station.await("the task", () -> calls.get() == 4);
      // A task that fails harms nobody.
      a.transport.whenWritable(
          b.node,
          StreamKind.DATA,
          () -> {
            throw new IllegalStateException("on purpose");
          });
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      Station.await("the task", () -> calls.get() == 5);
      assertThat(a.failures).isEmpty();
    }
  }

  @Test
  void leavesNobodyWaitingForEver() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    Station a = Station.start(1);
    try (a;
        Station b = Station.start(2)) {
      // Nobody knows that peer.
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      Station.await("the stranger's task", () -> calls.get() == 1);
      a.knows(b);
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      a.transport.forget(b.node);
      Station.await("the forgotten one's task", () -> calls.get() == 2);
      a.knows(b);
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      a.close();
      assertThat(calls).hasValue(3);
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.CLOSED);
      a.transport.whenWritable(b.node, StreamKind.DATA, calls::incrementAndGet);
      assertThat(calls).hasValue(4);
    }
  }
}
