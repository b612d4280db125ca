package io.floe.server.listener;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.wire.NativeRequests.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.testsupport.wire.NativeRequests;
import io.floe.testsupport.wire.RawClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Mutations of valid frames, from fixed seeds.
final class NativeFuzzTest {
  private static final int SCALE = Boolean.getBoolean("floe.test.full") ? 20 : 1;
  private static final int[] EXTREMES = {0, -1, 1 << 20, Integer.MAX_VALUE, Integer.MIN_VALUE};
  private static final long ALLOCATED_BYTES_MAX = 1 << 20;

  @TempDir Path directory;

  private static byte[] mutation(List<Request> samples, long seed) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    byte[] bytes = RawClient.bytes(7, samples.get(random.nextInt(samples.size())));
    if (random.nextInt(4) == 0) {
      bytes = Arrays.copyOf(bytes, 5 + random.nextInt(bytes.length + 8));
      ByteBuffer.wrap(bytes).putInt(bytes.length - Wire.LENGTH_BYTES);
    }
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      if (random.nextBoolean()) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      } else {
        ByteBuffer.wrap(bytes)
            .putInt(random.nextInt(bytes.length - 3), EXTREMES[random.nextInt(EXTREMES.length)]);
      }
    }
    return bytes;
  }

  @Test
  void theDecoderRefusesCleanlyAndAllocatesLittle() {
    List<Request> samples = NativeRequests.all(new PartitionId(new TopicId(new UUID(1, 2)), 0));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int refused = 0;
    for (long seed = 0; seed < 5_000L * SCALE; seed++) {
      byte[] bytes = mutation(samples, seed);
      ByteBuffer frame = ByteBuffer.wrap(bytes).position(Wire.LENGTH_BYTES).slice();
      long before = threads.getCurrentThreadAllocatedBytes();
      try {
        var _ = RequestCodec.decode(frame);
      } catch (WireException e) {
        refused++;
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .as("seed %d", seed)
          .isLessThan(ALLOCATED_BYTES_MAX);
    }
    assertThat(refused).isPositive();
  }

  @Test
  void nothingIsServedBeforeALogin() throws Exception {
    try (SecuredListener node = start("floe.native.security.tls = off")) {
      List<Request> samples = NativeRequests.all(node.log.memory(TOPIC, 0).id());
      for (long seed = 0; seed < 60L * SCALE; seed++) {
        try (RawClient client = new RawClient(node.server.address())) {
          if (seed % 3 > 0) {
            client.hello();
          }
          // A third are first frames, and a third are steps of a login.
          client.write(mutation(seed % 3 == 2 ? samples : samples.subList(0, 2), seed));
          assertThat(lastReply(client))
              .as("seed %d", seed)
              .isInstanceOfAny(
                  Reply.Pong.class,
                  Reply.Mechanisms.class,
                  Reply.Challenge.class,
                  Reply.Denied.class,
                  Reply.Failed.class);
          assertThat(node.server.connections()).isZero();
          assertThat(node.server.requestMemoryUsed()).isZero();
        }
      }
      try (RawClient client = new RawClient(node.server.address())) {
        assertThat(client.hello()).isInstanceOf(Reply.Mechanisms.class);
      }
    }
  }

  @Test
  void theListenerOutlivesItsClientsAndKeepsNothingOfThem() throws Exception {
    try (SecuredListener node =
        start("floe.native.security { tls = off, principal = \"User:admin\" }")) {
      List<Request> samples = NativeRequests.all(node.log.memory(TOPIC, 0).id());
      for (long seed = 0; seed < 60L * SCALE; seed++) {
        try (RawClient client = new RawClient(node.server.address())) {
          assertThat(client.hello()).as("seed %d", seed).isInstanceOf(Reply.Welcome.class);
          client.write(mutation(samples, seed));
          var _ = lastReply(client);
        }
      }
      eventually(
          () ->
              node.server.connections() == 0
                  && node.server.requestMemoryUsed() == 0
                  && node.log.openSlices() == 0
                  && node.log.unclosedWaits() == 0);
    }
  }

  private SecuredListener start(String settings) throws Exception {
    SecuredListener node = new SecuredListener(directory, settings);
    node.log.create(TOPIC, 1);
    node.log.groups.partitionsOf.put(TOPIC, 1);
    node.log.memory(TOPIC, 0).fill(1, 1);
    return node;
  }

  /// Reads until the node closes. A pong stands for no reply.
  private static Reply lastReply(RawClient client) throws SocketTimeoutException {
    Reply last = new Reply.Pong();
    try {
      client.shutdownOutput();
      while (true) {
        last = client.receive();
      }
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return last;
    }
  }
}
