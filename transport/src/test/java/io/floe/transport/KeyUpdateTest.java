package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// No AES-GCM key encrypts without limit, and none is used twice with the same nonce.
class KeyUpdateTest {
  private static final int PAYLOAD_BYTES = 36;
  private static final int FRAME_BYTES =
      FrameHeader.BYTES + PAYLOAD_BYTES + FrameAuthenticator.TAG_BYTES;

  private static final Authentication AUTHENTICATION =
      Authentication.aesGcm(ByteBuffer.allocate(32)).updatingKeysAfter(2 * FRAME_BYTES);

  private final KeyRing keys = new KeyRing(AUTHENTICATION, Station.CLUSTER);

  /// Node 1's view of node 2. Its own nonces are filled with 1, 2, 3 and so on.
  private final Peer peer =
      new Peer(
          new Peer.Shared(
              Station.settings(1, 1).authentication(AUTHENTICATION).build(),
              null,
              keys,
              0,
              new CountingRandom(),
              new Peer.SessionNumbers(),
              null,
              () -> {}),
          new NodeId(2),
          Station.ANY);

  @SuppressWarnings("serial")
  private static final class CountingRandom extends SecureRandom {
    private byte last;

    @Override
    public void nextBytes(byte[] bytes) {
      Arrays.fill(bytes, ++last);
    }
  }

  private static ByteBuffer nonce(int fill) {
    byte[] bytes = new byte[Handshake.NONCE_BYTES];
    Arrays.fill(bytes, (byte) fill);
    return ByteBuffer.wrap(bytes);
  }

  private Keys.Session derived(int ownNonce, int peerNonce) {
    return keys.signing()
        .session(new Keys.End(1, 1, nonce(ownNonce)), new Keys.End(2, 1, nonce(peerNonce)));
  }

  /// The session that a handshake of the peer forms; null if none.
  private Session handshake(int ownNonce, int peerNonce) {
    peer.onHandshake(
        new Handshake(1, 1, 1, 1 << 20, nonce(peerNonce), nonce(ownNonce), 0, Station.CLUSTER),
        keys.signing());
    return peer.session(derived(ownNonce, peerNonce).id());
  }

  /// Six frames that this node sends after the peer's first `ALIVE`.
  private List<byte[]> framesAfter(byte[] alive) {
    Session session = handshake(1, 101);
    peer.onAlive(session, alive, alive.length);
    List<byte[]> frames = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      frames.add(new byte[FRAME_BYTES]);
      ((FrameAuthenticator.Gcm) session.out(1))
          .encrypt(
              new byte[FrameHeader.BYTES],
              ByteBuffer.allocate(PAYLOAD_BYTES),
              new ByteBuffer[0],
              frames.getLast());
    }
    return frames;
  }

  private List<Boolean> opened(List<byte[]> frames, boolean knowsKeyUpdates) {
    FrameAuthenticator.Gcm in = (FrameAuthenticator.Gcm) derived(1, 101).authenticator(1, 1);
    if (knowsKeyUpdates) {
      in.enableKeyUpdates();
    }
    int length = FRAME_BYTES - FrameHeader.BYTES;
    return frames.stream()
        .map(frame -> in.decrypt(frame, frame, FrameHeader.BYTES, length, new byte[length], 0))
        .toList();
  }

  private static String nonceOf(byte[] frame) {
    ByteBuffer header = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN);
    return Long.toHexString(header.getLong(FrameHeader.NONCE_POSITION));
  }

  private static String tagOf(byte[] frame) {
    return HexFormat.of().formatHex(frame, FRAME_BYTES - FrameAuthenticator.TAG_BYTES, FRAME_BYTES);
  }

  @Test
  void aLaneTakesTheNextKeyAtTheLimit() {
    byte[] alive = new byte[33];
    alive[32] = 1;
    List<byte[]> frames = framesAfter(alive);

    assertThat(frames)
        .map(KeyUpdateTest::nonceOf)
        .containsExactly("1", "2", "10000000001", "10000000002", "20000000001", "20000000002");
    assertThat(opened(frames, true)).containsOnly(true);
    assertThat(opened(frames, false)).containsExactly(true, true, false, false, false, false);
    assertThat(tagOf(frames.getLast())).isEqualTo("d884e00b7583b8bed8c2ca2712169933");
  }

  @Test
  void aPeerOfAnEarlierReleaseGetsOnlyTheFirstKey() {
    List<byte[]> frames = framesAfter(new byte[32]);

    assertThat(opened(frames, false)).containsOnly(true);
    assertThat(tagOf(frames.getLast())).isEqualTo("15896236e03dc377af3ea548b38b45ff");
  }

  @Test
  void aRepeatedHandshakeDoesNotBringAnAbandonedSessionBack() {
    assertThat(handshake(1, 101)).isNotNull();
    assertThat(handshake(1, 102)).as("the peer began anew").isNotNull();

    assertThat(handshake(1, 101)).isNull();
    assertThat(handshake(1, 102)).isNull();
    assertThat(handshake(2, 102)).as("with this node's next nonce").isNotNull();
  }

  @Test
  void oneNonceFormsALimitedNumberOfSessions() {
    for (int i = 0; i < 16; i++) {
      assertThat(handshake(1, 100 + i)).isNotNull();
    }
    assertThat(handshake(1, 116)).isNull();
    assertThat(handshake(2, 116)).isNotNull();
  }

  @Test
  void oneSessionCarriesMessagesAcrossManyKeys() throws Exception {
    try (Station a = Station.start(1, 1, s -> s.authentication(AUTHENTICATION));
        Station b = Station.start(2, 1, s -> s.authentication(AUTHENTICATION))) {
      Station.connect(a, b);
      for (int i = 0; i < 20; i++) {
        byte[] message = new byte[i * 20];
        Arrays.fill(message, (byte) i);
        a.send(b, StreamKind.DATA, message);
        b.send(a, StreamKind.DATA, b.awaitMessage().bytes());
        assertThat(a.awaitMessage().bytes()).isEqualTo(message);
      }
      assertThat(a.events).hasSize(1);
      assertThat(b.events).hasSize(1);
    }
  }
}
