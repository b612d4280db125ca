package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ManyPeersTest {
  private static final int THREADS = 4;
  private static final int MESSAGES = 400;

  /// Every thread writes to every peer and stream; each message says who wrote it and which it is.
  @Test
  void keepsTheOrderOfEachWriterInEachLane() throws Exception {
    List<Station> stations = new ArrayList<>();
    try {
      for (int i = 1; i <= 4; i++) {
        stations.add(Station.start(i));
      }
      for (Station one : stations) {
        for (Station other : stations) {
          if (one != other) {
            one.knows(other);
          }
        }
      }
      for (Station one : stations) {
        for (Station other : stations) {
          if (one != other) {
            one.awaitSession(other);
          }
        }
      }
      Station writer = stations.getFirst();
      List<Station> readers = stations.subList(1, 4);
      List<Thread> threads = new ArrayList<>();
      AtomicReference<Throwable> failure = new AtomicReference<>();
      for (int t = 0; t < THREADS; t++) {
        int id = t;
        threads.add(
            Thread.ofPlatform()
                .uncaughtExceptionHandler((thread, e) -> failure.set(e))
                .start(() -> write(writer, readers, id)));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      assertThat(failure.get()).isNull();
      int perReader = THREADS * MESSAGES * StreamKind.values().length;
      for (Station reader : readers) {
        Map<String, Integer> next = new HashMap<>();
        for (Station.Message message : reader.awaitMessages(perReader)) {
          ByteBuffer bytes = ByteBuffer.wrap(message.bytes());
          int id = bytes.getInt();
          int number = bytes.getInt();
          String lane = id + " " + message.stream();
          assertThat(number).as(lane).isEqualTo(next.getOrDefault(lane, 0));
          next.put(lane, number + 1);
          byte[] body = new byte[bytes.remaining()];
          java.util.Arrays.fill(body, (byte) (id + number));
          assertThat(bytes.mismatch(ByteBuffer.wrap(body))).as(lane).isEqualTo(-1);
        }
        assertThat(reader.messages).hasSize(perReader);
        assertThat(reader.events).hasSize(3);
      }
    } finally {
      stations.forEach(Station::close);
    }
  }

  private static void write(Station writer, List<Station> readers, int id) {
    CountDownLatch none = new CountDownLatch(0);
    for (int number = 0; number < MESSAGES; number++) {
      ByteBuffer header = ByteBuffer.allocate(8).putInt(id).putInt(number).flip();
      // Now and then one that goes in pieces.
      int length = number % 100 == 50 ? 200_000 : (number * 37) % 3_000;
      byte[] body = new byte[length];
      java.util.Arrays.fill(body, (byte) (id + number));
      ByteBuffer part = ByteBuffer.wrap(body);
      for (Station reader : readers) {
        for (StreamKind stream : StreamKind.values()) {
          offer(writer, reader, stream, header, part, none);
        }
      }
    }
  }

  /// As an actor would: after a refusal only when it is told.
  private static void offer(
      Station writer,
      Station reader,
      StreamKind stream,
      ByteBuffer header,
      ByteBuffer part,
      CountDownLatch first) {
    CountDownLatch writable = first;
    try {
      do {
        writable.await();
        Offer offer = writer.transport.offer(reader.node, stream, header, part);
        if (offer == Offer.SENT) {
          return;
        }
        if (offer != Offer.BACK_PRESSURED) {
          throw new AssertionError("the offer was answered " + offer);
        }
        CountDownLatch next = new CountDownLatch(1);
        writer.transport.whenWritable(reader.node, stream, next::countDown);
        writable = next;
      } while (true);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }
}
