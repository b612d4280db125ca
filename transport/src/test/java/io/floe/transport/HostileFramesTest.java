package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.aeron.ExclusivePublication;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Frames that somebody recorded, changed or made up.
class HostileFramesTest {
  private static final int AERON_HEADER = 32;
  private static final int AERON_DATA = 1;

  @TempDir Path directory;

  private static Authentication authentication(Authentication.Mode mode) {
    ByteBuffer key =
        ByteBuffer.wrap("0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII));
    return switch (mode) {
      case NONE -> Authentication.none();
      case HMAC_SHA256 -> Authentication.hmacSha256(key);
      case AES_GCM -> Authentication.aesGcm(key);
    };
  }

  private static Station station(int node, Authentication.Mode mode) throws TransportException {
    return Station.start(node, 1, s -> s.authentication(authentication(mode)));
  }

  /// The frames that begin and end in an Aeron packet, each as its place and its length.
  private static List<int[]> framesIn(byte[] packet) {
    List<int[]> found = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(packet).order(ByteOrder.LITTLE_ENDIAN);
    int at = 0;
    while (at + AERON_HEADER + FrameHeader.BYTES <= packet.length) {
      int length = in.getInt(at);
      if (in.getShort(at + 6) != AERON_DATA || length <= 0 || at + length > packet.length) {
        break;
      }
      if ((in.get(at + 5) & 0xC0) == 0xC0 && length >= AERON_HEADER + FrameHeader.BYTES) {
        found.add(new int[] {at + AERON_HEADER, length - AERON_HEADER});
      }
      at += (length + 31) & ~31;
    }
    return found;
  }

  private static List<byte[]> frames(ConcurrentLinkedQueue<byte[]> tape, int lane, int kind) {
    List<byte[]> found = new ArrayList<>();
    for (byte[] packet : tape) {
      for (int[] frame : framesIn(packet)) {
        if (isOf(packet, frame[0], lane, kind)) {
          found.add(Arrays.copyOfRange(packet, frame[0], frame[0] + frame[1]));
        }
      }
    }
    return found;
  }

  private static boolean isOf(byte[] bytes, int at, int lane, int kind) {
    return bytes[at + 2] == kind && bytes[at + 3] >>> 4 == lane;
  }

  @ParameterizedTest
  @EnumSource(Authentication.Mode.class)
  void whatWasRecordedIsNeverTakenAgain(Authentication.Mode mode) throws Exception {
    ConcurrentLinkedQueue<byte[]> tape = new ConcurrentLinkedQueue<>();
    try (Station a = station(1, mode);
        Station b = station(2, mode);
        UdpProxy toB = new UdpProxy(b.transport.address(), 1);
        Attacker attacker = new Attacker(directory.resolve("attacker"))) {
      toB.tape = tape;
      a.transport.peer(b.node, toB.address());
      b.knows(a);
      a.awaitSession(b);
      b.awaitSession(a);
      a.send(b, StreamKind.DATA, new byte[] {1, 2, 3});
      a.send(b, StreamKind.DATA, new byte[] {4, 5, 6});
      b.awaitMessages(2);
      List<byte[]> messages = frames(tape, 1, FrameHeader.MESSAGE);
      List<byte[]> opens = frames(tape, 1, FrameHeader.OPEN);
      List<byte[]> handshakes = frames(tape, 0, FrameHeader.HANDSHAKE);
      assertThat(messages).hasSizeGreaterThanOrEqualTo(2);
      assertThat(opens).isNotEmpty();
      assertThat(handshakes).isNotEmpty();

      // In the same session, over another publication.
      ExclusivePublication data = attacker.to(b.transport.address(), 1);
      ExclusivePublication control = attacker.to(b.transport.address(), 0);
      long refused = b.transport.statistics().framesRefused();
      opens.forEach(frame -> Attacker.send(data, frame));
      messages.forEach(frame -> Attacker.send(data, frame));
      int sent = opens.size() + messages.size();
      Station.await(
          "the refusal", () -> b.transport.statistics().framesRefused() >= refused + sent);
      // Handshakes neither end the session nor begin one.
      handshakes.forEach(frame -> Attacker.send(control, frame));
      a.send(b, StreamKind.DATA, new byte[] {7});
      b.awaitMessages(3);
      Thread.sleep(500);
      assertThat(a.events).hasSize(1);
      assertThat(b.events).hasSize(1);
      assertThat(b.messages).hasSize(3);

      // In the next session.
      a.transport.forget(b.node);
      Station.await("the loss", () -> b.sessions.isEmpty());
      a.transport.peer(b.node, toB.address());
      a.awaitSession(b);
      b.awaitSession(a);
      long others = b.transport.statistics().framesOfOtherSessions();
      opens.forEach(frame -> Attacker.send(data, frame));
      messages.forEach(frame -> Attacker.send(data, frame));
      handshakes.forEach(frame -> Attacker.send(control, frame));
      Station.await(
          "the drop", () -> b.transport.statistics().framesOfOtherSessions() >= others + sent);
      a.send(b, StreamKind.DATA, new byte[] {8});
      b.awaitMessages(4);
      Thread.sleep(500);
      assertThat(b.messages).hasSize(4);
      assertThat(b.events).hasSize(3);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Authentication.Mode.class,
      names = {"HMAC_SHA256", "AES_GCM"})
  void aChangedFrameIsNotDeliveredAndEndsTheSession(Authentication.Mode mode) throws Exception {
    long seed = 11;
    Random random = new Random(seed);
    try (Station a = station(1, mode);
        Station b = station(2, mode);
        UdpProxy toB = new UdpProxy(b.transport.address(), seed)) {
      a.transport.peer(b.node, toB.address());
      b.knows(a);
      a.awaitSession(b);
      b.awaitSession(a);
      for (int round = 0; round < 5; round++) {
        long session = b.awaitSession(a);
        AtomicBoolean isDone = new AtomicBoolean();
        toB.change =
            packet -> {
              for (int[] frame : framesIn(packet)) {
                if (isOf(packet, frame[0], 1, FrameHeader.MESSAGE) && !isDone.getAndSet(true)) {
                  // Anywhere in the payload or the tag; the header is another test's.
                  int rest = frame[1] - FrameHeader.BYTES;
                  int at = frame[0] + FrameHeader.BYTES + random.nextInt(rest);
                  packet[at] ^= (byte) (1 << random.nextInt(8));
                }
              }
              return packet;
            };
        byte[] message = new byte[100];
        random.nextBytes(message);
        b.messages.clear();
        a.send(b, StreamKind.DATA, message);
        Station.await("another session", () -> b.sessions.getOrDefault(a.node, session) > session);
        assertThat(isDone).isTrue();
        assertThat(b.messages).isEmpty();
        toB.change = packet -> packet;
        Station.await("a to follow", () -> a.offer(b, StreamKind.ACKS, 1) == Offer.SENT);
        b.awaitMessage();
      }
      assertThat(b.events.get(1)).contains("not authentic");
    }
  }

  /// An authentic frame of this very session, put in the place of the next one.
  @ParameterizedTest
  @EnumSource(Authentication.Mode.class)
  void aFrameInThePlaceOfAnotherEndsTheSession(Authentication.Mode mode) throws Exception {
    try (Station a = station(1, mode);
        Station b = station(2, mode);
        UdpProxy toB = new UdpProxy(b.transport.address(), 2)) {
      a.transport.peer(b.node, toB.address());
      b.knows(a);
      a.awaitSession(b);
      long session = b.awaitSession(a);
      AtomicReference<byte[]> first = new AtomicReference<>();
      toB.change =
          packet -> {
            for (int[] frame : framesIn(packet)) {
              byte[] earlier = first.get();
              if (!isOf(packet, frame[0], 1, FrameHeader.MESSAGE)) {
                continue;
              }
              if (earlier == null) {
                first.set(Arrays.copyOfRange(packet, frame[0], frame[0] + frame[1]));
              } else {
                System.arraycopy(earlier, 0, packet, frame[0], earlier.length);
              }
            }
            return packet;
          };
      a.send(b, StreamKind.DATA, new byte[] {1, 1, 1});
      b.awaitMessages(1);
      a.send(b, StreamKind.DATA, new byte[] {2, 2, 2});
      Station.await("another session", () -> b.sessions.getOrDefault(a.node, session) > session);
      assertThat(b.events.get(1)).contains("frame 1 came instead of frame 2");
      assertThat(b.messages).hasSize(1);
    }
  }

  @Test
  void aForgedHeaderIsRefused() throws Exception {
    try (Station a = station(1, Authentication.Mode.HMAC_SHA256);
        Station b = station(2, Authentication.Mode.HMAC_SHA256);
        Attacker attacker = new Attacker(directory.resolve("attacker"))) {
      Station.connect(a, b);
      ExclusivePublication control = attacker.to(b.transport.address(), 0);
      ExclusivePublication data = attacker.to(b.transport.address(), 1);
      long cluster = Keys.clusterHash(Station.CLUSTER);
      Authentication.Mode mode = Authentication.Mode.HMAC_SHA256;
      byte[] junk = new byte[200];
      new Random(3).nextBytes(junk);
      long refused = b.transport.statistics().framesRefused();
      List<byte[]> frames = new ArrayList<>();
      // Too short; no frame; a length that is not true; a kind that is none; a negative length.
      frames.add(new byte[] {1, 2, 3});
      frames.add(junk);
      frames.add(header(FrameHeader.HANDSHAKE, 0, mode, 1, 1 << 30, cluster));
      frames.add(header(FrameHeader.HANDSHAKE, 0, mode, 1, -1, cluster));
      frames.add(header(FrameHeader.HANDSHAKE, 3, mode, 1, 0, cluster));
      frames.add(header(FrameHeader.HANDSHAKE, 0, mode, 1, 30, cluster));
      frames.forEach(frame -> Attacker.send(control, frame));
      Attacker.send(data, header(FrameHeader.HANDSHAKE, 1, mode, 1, 0, cluster ^ 1));
      Station.await("the refusals", () -> b.transport.statistics().framesRefused() >= refused + 7);
      // Sealed by nobody, from a node of any name.
      byte[] handshake =
          Arrays.copyOf(
              header(FrameHeader.HANDSHAKE, 0, mode, 1, 0, cluster),
              FrameHeader.BYTES + FrameAuthenticator.TAG_BYTES);
      Attacker.send(control, handshake);
      Station.await("the report", () -> !b.refused.isEmpty());
      assertThat(b.refused.getFirst().reason()).isEqualTo(HandshakeRefusal.WRONG_KEY);
      // Of another version; the first eight bytes keep their place.
      byte[] other = handshake.clone();
      other[1] = 9;
      Attacker.send(control, other);
      Station.await("the other report", () -> b.refused.size() == 2);
      assertThat(b.refused.get(1).reason()).isEqualTo(HandshakeRefusal.WRONG_VERSION);
      assertThat(b.refused.get(1).detail()).contains("version 9");
      Attacker.send(control, other);
      Attacker.send(control, handshake);
      a.send(b, StreamKind.DATA, new byte[] {1});
      b.awaitMessage();
      assertThat(b.refused).hasSize(2);
      assertThat(b.events).hasSize(1);
      assertThat(a.events).hasSize(1);
    }
  }

  /// The first frame of each kind gets a wrong tag on its way.
  @Test
  @Tag("full")
  void aesGcmAuthenticatesEveryKindOfFrame() throws Exception {
    ConcurrentLinkedQueue<byte[]> tape = new ConcurrentLinkedQueue<>();
    byte[] marker = "marker".repeat(60_000).getBytes(StandardCharsets.US_ASCII);
    for (int kind = FrameHeader.HANDSHAKE; kind <= FrameHeader.LEAVE; kind++) {
      try (Station a = station(1, Authentication.Mode.AES_GCM);
          Station b = station(2, Authentication.Mode.AES_GCM);
          UdpProxy toB = new UdpProxy(b.transport.address(), 1)) {
        toB.tape = tape;
        toB.change = changeFirstPayloadOrTag(kind);
        a.transport.peer(b.node, toB.address());
        b.knows(a);
        if (kind >= FrameHeader.MESSAGE && kind != FrameHeader.ALIVE) {
          a.awaitSession(b);
          b.awaitSession(a);
          switch (kind) {
            case FrameHeader.LEAVE -> a.transport.close();
            case FrameHeader.MESSAGE -> a.send(b, StreamKind.DATA, Arrays.copyOf(marker, 60));
            default -> a.send(b, StreamKind.DATA, marker);
          }
        }
        Station.await("the refusal of " + kind, () -> b.transport.statistics().framesRefused() > 0);
        assertThat(b.messages).isEmpty();
        assertThat(b.events).noneMatch(event -> event.contains("took leave"));
      }
    }
    assertThat(tape)
        .noneMatch(packet -> new String(packet, StandardCharsets.ISO_8859_1).contains("marker"));
  }

  private static UnaryOperator<byte[]> changeFirstPayloadOrTag(int kind) {
    AtomicBoolean isDone = new AtomicBoolean();
    return packet -> {
      ByteBuffer in = ByteBuffer.wrap(packet).order(ByteOrder.LITTLE_ENDIAN);
      for (int at = 0;
          at + AERON_HEADER + FrameHeader.BYTES < packet.length && in.getInt(at) > 0;
          at += (in.getInt(at) + 31) & ~31) {
        boolean beginsFrame = in.getShort(at + 6) == AERON_DATA && (packet[at + 5] & 0x80) != 0;
        if (beginsFrame && packet[at + AERON_HEADER + 2] == kind && !isDone.getAndSet(true)) {
          packet[at + in.getInt(at) - 1] ^= 1;
        }
      }
      return packet;
    };
  }

  /// Mutations of recorded frames of every lane, sent beside a session. Without a key, mutated
  /// handshakes reach their decoder; they may end the session there, but not the transport.
  @ParameterizedTest
  @EnumSource(names = {"NONE", "AES_GCM"})
  @Tag("full")
  void survivesMutatedFramesWithinAMemoryCap(Authentication.Mode mode) throws Exception {
    ConcurrentLinkedQueue<byte[]> tape = new ConcurrentLinkedQueue<>();
    try (Station a = station(1, mode);
        Station b = station(2, mode);
        // No mutation hits this id.
        Station later = station(54_321, mode);
        UdpProxy toB = new UdpProxy(b.transport.address(), 1);
        Attacker attacker = new Attacker(directory.resolve("attacker"))) {
      toB.tape = tape;
      a.transport.peer(b.node, toB.address());
      b.knows(a);
      b.awaitSession(a);
      AtomicReference<Thread> receiver = new AtomicReference<>();
      b.first = (_, _, _) -> receiver.set(Thread.currentThread());
      for (StreamKind stream : StreamKind.values()) {
        a.send(b, stream, new byte[100]);
      }
      b.awaitMessages(3);
      List<byte[]> recorded = new ArrayList<>();
      List<ExclusivePublication> lanes = new ArrayList<>();
      for (int lane = 0; lane < Lane.COUNT; lane++) {
        lanes.add(attacker.to(b.transport.address(), lane));
        for (int kind = FrameHeader.HANDSHAKE; kind <= FrameHeader.LEAVE; kind++) {
          frames(tape, lane, kind).stream().limit(2).forEach(recorded::add);
        }
      }
      toB.tape = null;
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long allocated = threads.getThreadAllocatedBytes(receiver.get().threadId());

      int seeds = 20_000;
      for (int seed = 0; seed < seeds; seed++) {
        Random random = new Random(seed);
        byte[] frame = recorded.get(random.nextInt(recorded.size()));
        Attacker.send(lanes.get(frame[3] >>> 4), mutate(frame, random));
      }
      Station.await("the refusals", () -> b.transport.statistics().framesRefused() > seeds / 4);

      Station.connect(later, b);
      later.send(b, StreamKind.DATA, new byte[] {1});
      assertThat(b.awaitMessages(4)).hasSize(4);
      assertThat(b.failures).isEmpty();
      assertThat(b.transport.statistics().driverRestarts()).isZero();
      assertThat(threads.getThreadAllocatedBytes(receiver.get().threadId()) - allocated)
          .isLessThan(128L << 20);
      if (mode == Authentication.Mode.AES_GCM) {
        assertThat(b.events).noneMatch(event -> event.startsWith("lost"));
      }
    }
  }

  private static byte[] mutate(byte[] frame, Random random) {
    byte[] changed =
        Arrays.copyOf(
            frame, random.nextInt(5) == 0 ? 1 + random.nextInt(2 * frame.length) : frame.length);
    int[] extremes = {-1, 0, Integer.MIN_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE - 40, 1 << 30};
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      int at = random.nextInt(changed.length);
      if (random.nextBoolean() && (at | 3) < changed.length) {
        ByteBuffer.wrap(changed)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(at & ~3, extremes[random.nextInt(extremes.length)]);
      } else {
        changed[at] = (byte) random.nextInt(256);
      }
    }
    return changed;
  }

  private static byte[] header(
      int kind, int lane, Authentication.Mode mode, int sender, int payload, long cluster) {
    FrameHeader header = new FrameHeader();
    header.set(kind, lane, mode, sender, payload, payload, cluster, 0, 0);
    return header.bytes().clone();
  }
}
