package io.floe.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/// What is derived from the cluster's key: with HKDF-SHA-256, one key for handshakes and one for
/// each session, direction, lane and key generation. A session's keys hang on random numbers of
/// both ends, so that frames of another session never fit, whoever sends them again.
///
/// Source: RFC 5869.
final class Keys {
  private static final byte[] HANDSHAKE_SALT = ascii("floe transport 1 greeting");
  private static final byte[] SESSION_SALT = ascii("floe transport 1 session");

  private final Authentication.Mode mode;
  private final byte[] key;
  private final long keyBytesMax;
  private final byte[] clusterId;
  private final FrameAuthenticator handshake;

  private Keys(Authentication authentication, byte[] key, String clusterId) {
    this.mode = authentication.mode();
    this.keyBytesMax = authentication.keyBytesMax();
    this.key = key;
    this.clusterId = ascii(clusterId);
    // Handshakes are not secret: GCM has no nonce yet that is sure to be new.
    this.handshake =
        mode == Authentication.Mode.NONE
            ? new FrameAuthenticator.None()
            : new FrameAuthenticator.Hmac(
                derive(HANDSHAKE_SALT, this.clusterId, FrameAuthenticator.KEY_BYTES));
  }

  /// One for each cluster key, in their order.
  static List<Keys> all(Authentication authentication, String clusterId) {
    return authentication.keys().stream()
        .map(key -> new Keys(authentication, key, clusterId))
        .toList();
  }

  boolean hasSameKey(Keys other) {
    return MessageDigest.isEqual(key, other.key);
  }

  /// First 8 bytes of the SHA-256 of the cluster id, little-endian.
  static long clusterHash(String clusterId) {
    return firstLong(sha256().digest(ascii(clusterId)));
  }

  FrameAuthenticator handshake() {
    return handshake;
  }

  /// What both ends of a session derive alike.
  Session session(End one, End other) {
    if (one.node() == other.node()) {
      throw new IllegalArgumentException("a node has no session with itself");
    }
    boolean isInOrder = one.node() < other.node();
    MessageDigest digest = sha256();
    digest.update(SESSION_SALT);
    digest.update((byte) clusterId.length);
    digest.update(clusterId);
    digest.update((byte) mode.number);
    (isInOrder ? one : other).addTo(digest);
    (isInOrder ? other : one).addTo(digest);
    return new Session(digest.digest());
  }

  /// One end of a session.
  ///
  /// @param nonce 16 random bytes that this end has never used before
  record End(int node, long incarnation, ByteBuffer nonce) {
    private void addTo(MessageDigest digest) {
      digest.update(ByteBuffer.allocate(12).putInt(node).putLong(incarnation).flip());
      digest.update(nonce.duplicate());
    }
  }

  /// The keys of one session.
  final class Session {
    private final byte[] transcript;

    private Session(byte[] transcript) {
      this.transcript = transcript;
    }

    /// Not 0.
    long id() {
      long id = firstLong(derive(transcript, ascii("id"), 8));
      return id == 0 ? 1 : id;
    }

    FrameAuthenticator authenticator(int senderNode, int lane) {
      return FrameAuthenticator.of(
          mode, generation -> laneKey(senderNode, lane, generation), keyBytesMax);
    }

    private byte[] laneKey(int senderNode, int lane, int generation) {
      ByteBuffer info = ByteBuffer.allocate(generation == 0 ? 8 : 12);
      info.put(ascii("key")).putInt(senderNode).put((byte) lane);
      if (generation != 0) {
        info.putInt(generation);
      }
      return derive(transcript, info.array(), FrameAuthenticator.KEY_BYTES);
    }
  }

  private byte[] derive(byte[] salt, byte[] info, int length) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract().addIKM(key).addSalt(salt).thenExpand(info, length));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HKDF-SHA-256 is part of JDK 25", e);
    }
  }

  private static long firstLong(byte[] bytes) {
    long value = 0;
    for (int i = 7; i >= 0; i--) {
      value = value << 8 | (bytes[i] & 0xFF);
    }
    return value;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is part of every JDK", e);
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
