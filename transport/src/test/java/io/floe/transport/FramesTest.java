package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/// The byte formats, seals and keys by themselves.
class FramesTest {
  private static final byte[] KEY = new byte[32];

  private static FrameHeader header(long sequence) {
    FrameHeader header = new FrameHeader();
    header.set(
        FrameHeader.MESSAGE,
        Lane.CONTROL + 2,
        Authentication.Mode.AES_GCM,
        0x01020304,
        5,
        6,
        0x1122334455667788L,
        0x99AABBCCDDEEFF00L,
        sequence);
    return header;
  }

  @Test
  void theHeaderHasTheseBytes() {
    FrameHeader header = header(0x0102030405060708L);
    assertThat(HexFormat.of().formatHex(header.bytes()))
        .isEqualTo(
            "f1010322"
                + "04030201"
                + "05000000"
                + "06000000"
                + "8877665544332211"
                + "00ffeeddccbbaa99"
                + "0807060504030201"
                + "0000000000000000");
    FrameHeader read = new FrameHeader();
    read.read(new UnsafeBuffer(header.bytes()), 0);
    assertThat(read.isOurs()).isTrue();
    assertThat(read.version()).isEqualTo(1);
    assertThat(read.kind()).isEqualTo(FrameHeader.MESSAGE);
    assertThat(read.lane()).isEqualTo(2);
    assertThat(read.modeNumber()).isEqualTo(Authentication.Mode.AES_GCM.number);
    assertThat(read.sender()).isEqualTo(0x01020304);
    assertThat(read.payloadBytes()).isEqualTo(5);
    assertThat(read.messageBytes()).isEqualTo(6);
    assertThat(read.cluster()).isEqualTo(0x1122334455667788L);
    assertThat(read.session()).isEqualTo(0x99AABBCCDDEEFF00L);
    assertThat(read.sequence()).isEqualTo(0x0102030405060708L);
  }

  @Test
  void theHandshakeHasTheseBytes() {
    Handshake handshake =
        new Handshake(
            3,
            7,
            9,
            1 << 20,
            ByteBuffer.wrap(filled(16, 1)),
            ByteBuffer.wrap(filled(16, 2)),
            5,
            "ab");
    byte[] bytes = handshake.encode();
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "03000000"
                + "0700000000000000"
                + "0900000000000000"
                + "00001000"
                + "01".repeat(16)
                + "02".repeat(16)
                + "0500000000000000"
                + "026162");
    assertThat(Handshake.decode(bytes, bytes.length)).isEqualTo(handshake);
    for (int length = 0; length < bytes.length; length++) {
      assertThat(Handshake.decode(bytes, length)).isNull();
    }
    assertThat(Handshake.decode(Arrays.copyOf(bytes, bytes.length + 1), bytes.length + 1)).isNull();
  }

  @Test
  void hmacFindsEveryChangedBit() {
    Random random = new Random(5);
    byte[] payload = new byte[70];
    random.nextBytes(payload);
    byte[] header = header(1).bytes().clone();
    byte[] tag = new byte[FrameAuthenticator.TAG_BYTES];
    FrameAuthenticator.Hmac seal =
        (FrameAuthenticator.Hmac)
            FrameAuthenticator.of(Authentication.Mode.HMAC_SHA256, _ -> KEY, 0);
    seal.begin(header);
    seal.add(ByteBuffer.wrap(payload, 0, 30));
    seal.add(ByteBuffer.wrap(payload, 30, 40));
    seal.end(tag);
    assertThat(seal.matches(header, payload, 0, payload.length, tag)).isTrue();
    for (byte[] part : new byte[][] {header, payload, tag}) {
      for (int bit = 0; bit < part.length * 8; bit++) {
        part[bit / 8] ^= (byte) (1 << bit % 8);
        assertThat(seal.matches(header, payload, 0, payload.length, tag)).isFalse();
        part[bit / 8] ^= (byte) (1 << bit % 8);
      }
    }
    assertThat(seal.matches(header, payload, 0, payload.length - 1, tag)).isFalse();
    assertThat(seal.matches(header, payload, 0, payload.length, tag)).isTrue();
  }

  @Test
  void gcmHidesAndFindsEveryChangedBit() {
    Random random = new Random(6);
    byte[] payload = new byte[70];
    random.nextBytes(payload);
    byte[] header = header(1).bytes().clone();
    byte[] frame = new byte[FrameHeader.BYTES + payload.length + FrameAuthenticator.TAG_BYTES];
    FrameAuthenticator.Gcm seal =
        (FrameAuthenticator.Gcm) FrameAuthenticator.of(Authentication.Mode.AES_GCM, _ -> KEY, 0);
    ByteBuffer direct = ByteBuffer.allocateDirect(40).put(payload, 30, 40).flip();
    seal.encrypt(header, ByteBuffer.wrap(payload, 0, 30), new ByteBuffer[] {direct}, frame);
    assertThat(direct.remaining()).isEqualTo(40);
    byte[] sealed = Arrays.copyOfRange(frame, FrameHeader.BYTES, frame.length);
    assertThat(Arrays.copyOf(frame, FrameHeader.BYTES)).isEqualTo(header);
    assertThat(Arrays.copyOf(sealed, payload.length)).isNotEqualTo(payload);
    byte[] opened = new byte[payload.length];
    FrameAuthenticator.Gcm other =
        (FrameAuthenticator.Gcm) FrameAuthenticator.of(Authentication.Mode.AES_GCM, _ -> KEY, 0);
    assertThat(other.decrypt(header, sealed, 0, sealed.length, opened, 0)).isTrue();
    assertThat(opened).isEqualTo(payload);
    for (byte[] part : new byte[][] {header, sealed}) {
      for (int bit = 0; bit < part.length * 8; bit++) {
        part[bit / 8] ^= (byte) (1 << bit % 8);
        assertThat(other.decrypt(header, sealed, 0, sealed.length, opened, 0)).isFalse();
        part[bit / 8] ^= (byte) (1 << bit % 8);
      }
    }
    assertThat(other.decrypt(header, sealed, 0, sealed.length, opened, 0)).isTrue();
  }

  @Test
  void gcmNeverUsesANonceTwice() {
    FrameAuthenticator.Gcm seal =
        (FrameAuthenticator.Gcm) FrameAuthenticator.of(Authentication.Mode.AES_GCM, _ -> KEY, 0);
    byte[] frame = new byte[FrameHeader.BYTES + FrameAuthenticator.TAG_BYTES];
    Set<String> nonces = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      // The same sequence, as after a refused offer.
      byte[] header = header(1).bytes();
      seal.encrypt(header, ByteBuffer.allocate(0), new ByteBuffer[0], frame);
      nonces.add(HexFormat.of().formatHex(header, FrameHeader.NONCE_POSITION, FrameHeader.BYTES));
    }
    assertThat(nonces).hasSize(1_000);
  }

  @Test
  void keysDifferByEndNonceNodeIncarnationLaneDirectionClusterModeAndKey() {
    Set<String> ids = new HashSet<>();
    Set<String> tags = new HashSet<>();
    Keys keys = keys(Authentication.hmacSha256(ByteBuffer.wrap(KEY)), "cluster");
    Keys.End one = end(1, 1, 1);
    Keys.End other = end(2, 1, 2);
    // Both ends derive the same.
    assertThat(keys.session(one, other).id()).isEqualTo(keys.session(other, one).id());
    assertThat(tag(keys.session(one, other).authenticator(1, 3)))
        .isEqualTo(tag(keys.session(other, one).authenticator(1, 3)));
    Keys.Session[] sessions = {
      keys.session(one, other),
      keys.session(end(1, 1, 9), other),
      keys.session(one, end(2, 1, 9)),
      keys.session(one, end(2, 2, 2)),
      keys.session(one, end(3, 1, 2)),
      // The nonces changed hands.
      keys.session(end(1, 1, 2), end(2, 1, 1)),
      keys(Authentication.hmacSha256(ByteBuffer.wrap(KEY)), "other").session(one, other),
      keys(Authentication.hmacSha256(ByteBuffer.wrap(filled(32, 1))), "cluster")
          .session(one, other),
      keys(Authentication.aesGcm(ByteBuffer.wrap(KEY)), "cluster").session(one, other),
    };
    for (Keys.Session session : sessions) {
      ids.add(Long.toHexString(session.id()));
    }
    assertThat(ids).hasSize(sessions.length);
    for (int node = 1; node <= 2; node++) {
      for (int lane = 0; lane < Lane.COUNT; lane++) {
        tags.add(tag(sessions[0].authenticator(node, lane)));
      }
    }
    assertThat(tags).hasSize(2 * Lane.COUNT);
    assertThatThrownBy(() -> keys.session(one, one)).isInstanceOf(IllegalArgumentException.class);
  }

  private static Keys keys(Authentication authentication, String cluster) {
    return Keys.all(authentication, cluster).getFirst();
  }

  private static Keys.End end(int node, long incarnation, int nonce) {
    return new Keys.End(node, incarnation, ByteBuffer.wrap(filled(16, nonce)));
  }

  private static String tag(FrameAuthenticator seal) {
    byte[] tag = new byte[FrameAuthenticator.TAG_BYTES];
    FrameAuthenticator.Hmac hmac = (FrameAuthenticator.Hmac) seal;
    hmac.begin(new byte[FrameHeader.BYTES]);
    hmac.end(tag);
    return HexFormat.of().formatHex(tag);
  }

  @Test
  void thePoolGivesArraysThatAreLongEnoughAndNotMuchLonger() {
    MessagePool pool = new MessagePool(1 << 20);
    Random random = new Random(4);
    for (int i = 0; i < 10_000; i++) {
      int length = 1 + random.nextInt(1 << random.nextInt(24));
      byte[] array = pool.take(length);
      assertThat(array.length).isGreaterThanOrEqualTo(length);
      assertThat(array.length).isLessThanOrEqualTo(Math.max(256, length + length / 4 + 1));
      assertThat(MessagePool.rounded(array.length)).isEqualTo(array.length);
      pool.give(array);
    }
    byte[] again = pool.take(100);
    pool.give(again);
    assertThat(pool.take(200)).isSameAs(again);
    // More than it may keep.
    byte[] large = pool.take(2 << 20);
    pool.give(large);
    assertThat(pool.take(2 << 20)).isNotSameAs(large);
  }

  @Test
  void addressesAreReadAndWritten() {
    assertThat(DataAddress.parse("host:1").toString()).isEqualTo("host:1");
    assertThat(DataAddress.parse("[::1]:65535")).isEqualTo(new DataAddress("::1", 65_535));
    assertThat(new DataAddress("::1", 7).toString()).isEqualTo("[::1]:7");
    for (String wrong :
        new String[] {
          "", "host", ":1", "host:", "host:x", "host:70000", "host:-1", "::1:5", "a b:1", "a|b:1"
        }) {
      assertThatThrownBy(() -> DataAddress.parse(wrong))
          .as(wrong)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void settingsNameEverythingThatIsWrong() {
    assertThatThrownBy(
            () -> Station.settings(1, 1).termBytes(100_000).mtuBytes(100).heldBytesMax(0).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("termBytes is 100000, not a power of two")
        .hasMessageContaining("mtuBytes is 100")
        .hasMessageContaining("heldBytesMax is 0");
    assertThatThrownBy(() -> Authentication.aesGcm(ByteBuffer.allocate(15)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("15 bytes");
    assertThat(Authentication.aesGcm(ByteBuffer.allocate(16)).toString()).isEqualTo("AES_GCM");
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
