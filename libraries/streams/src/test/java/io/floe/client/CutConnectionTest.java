package io.floe.client;

import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.model.batch.Compression;
import io.floe.server.listener.NativeServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Connections that end anywhere: between two frames, inside of one, before the greeting. Whatever
/// was read or written is there once and in order.
final class CutConnectionTest extends StreamFixture {
  private static final int RECORDS = 300;

  private @Nullable NativeServer server;
  private @Nullable CuttingProxy proxy;

  /// Forwards bytes both ways and ends a connection after some of them.
  private static final class CuttingProxy implements AutoCloseable {
    final ServerSocketChannel listening = ServerSocketChannel.open();
    final List<SocketChannel> open = new CopyOnWriteArrayList<>();
    final HostPort target;
    final int port;

    /// How many bytes may still pass, upwards and downwards; what comes then cuts.
    final AtomicLong upBytes = new AtomicLong(Long.MAX_VALUE);

    final AtomicLong downBytes = new AtomicLong(Long.MAX_VALUE);
    final AtomicLong cuts = new AtomicLong();
    final AtomicLong passedDown = new AtomicLong();
    final AtomicLong passedUp = new AtomicLong();

    CuttingProxy(HostPort target) throws IOException {
      this.target = target;
      listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      port = ((InetSocketAddress) listening.getLocalAddress()).getPort();
      Thread.ofVirtual().start(this::accept);
    }

    private void accept() {
      try {
        while (true) {
          SocketChannel client = listening.accept();
          SocketChannel node =
              SocketChannel.open(new InetSocketAddress(target.host(), target.port()));
          open.add(client);
          open.add(node);
          Thread.ofVirtual().start(() -> pump(client, node, upBytes, passedUp));
          Thread.ofVirtual().start(() -> pump(node, client, downBytes, passedDown));
        }
      } catch (IOException e) {
        // Closed.
      }
    }

    private void pump(SocketChannel from, SocketChannel to, AtomicLong left, AtomicLong passed) {
      ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
      try (from;
          to) {
        while (from.read(buffer.clear()) >= 0) {
          buffer.flip();
          long may = left.getAndAdd(-buffer.remaining());
          boolean isCut = may < buffer.remaining();
          if (isCut) {
            buffer.limit((int) Math.max(0, may));
          }
          passed.addAndGet(buffer.remaining());
          while (buffer.hasRemaining()) {
            to.write(buffer);
          }
          if (isCut) {
            // The next connection lives.
            left.set(Long.MAX_VALUE);
            cuts.incrementAndGet();
            return;
          }
        }
      } catch (IOException e) {
        // The other side went first.
      }
    }

    @Override
    public void close() throws IOException {
      listening.close();
      for (SocketChannel each : open) {
        each.close();
      }
    }
  }

  @Override
  ClientLog open() throws Exception {
    server = Remote.serve(log, "");
    proxy = new CuttingProxy(server.address());
    log.nativeAddress = new HostPort("127.0.0.1", proxy.port);
    return Remote.client().connectTo("127.0.0.1:" + proxy.port);
  }

  @AfterEach
  void closeAll() throws Exception {
    client.close();
    if (proxy != null) {
      proxy.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private CuttingProxy proxy() {
    if (proxy == null) {
      throw new AssertionError("no proxy");
    }
    return proxy;
  }

  /// Small frames and some that are larger than a socket's buffer.
  private List<Long> cutPoints(long total) {
    List<Long> points = new ArrayList<>();
    // Every byte of the greeting and of what follows it, then here and there.
    for (long at = 0; at < Math.min(total, 60); at++) {
      points.add(at);
    }
    for (long at = 60; at < total; at += Math.max(1, total / 20)) {
      points.add(at);
    }
    return points;
  }

  @Test
  void readsOnceAndInOrderThroughACutAtEveryByteOfTheGreetingAndMany() {
    log.create(TOPIC, 1);
    log.memory(TOPIC, 0).fill(RECORDS, 7, Compression.NONE, offset -> 1_000_000 + offset);
    ConsumerSettings<String, String> settings = consumer().withFetchBytesMax(1_024);
    assertThat(values(read(settings, Subscriptions.topics(TOPIC), RECORDS)))
        .isEqualTo(numbers(0, RECORDS));
    long total = proxy().passedDown.get();
    long cuts = 0;
    for (long point : cutPoints(total)) {
      try {
        client.close();
        client = Remote.client().connectTo("127.0.0.1:" + proxy().port);
        proxy().downBytes.set(point);
        assertThat(
                values(
                    read(
                        consumer().withFetchBytesMax(1_024), Subscriptions.topics(TOPIC), RECORDS)))
            .as("cut behind byte %s", point)
            .isEqualTo(numbers(0, RECORDS));
      } finally {
        proxy().downBytes.set(Long.MAX_VALUE);
      }
      cuts++;
    }
    assertThat(proxy().cuts.get()).isGreaterThan(cuts * 9 / 10);
  }

  @Test
  void writesOnceAndInOrderThroughCutsInBothDirections() {
    log.create(TOPIC, 1);
    int written = 0;
    for (AtomicLong direction : List.of(proxy().upBytes, proxy().downBytes)) {
      for (long point = 0; point < 2_000; point += point < 60 ? 5 : 97) {
        client.close();
        client = Remote.client().connectTo("127.0.0.1:" + proxy().port);
        int from = written;
        written += 30;
        direction.set(point);
        CompletionStage<Done> done =
            Source.range(from, written - 1)
                .map(number -> ProducerRecord.<String, String>of(TOPIC, Integer.toString(number)))
                .runWith(Producer.plainSink(producer().withBatchBytesMax(200)), system);
        get(done);
        direction.set(Long.MAX_VALUE);
      }
    }
    assertThat(log.memory(TOPIC, 0).values()).isEqualTo(numbers(0, written));
    assertThat(proxy().cuts.get()).isGreaterThan(20);
  }
}
