package io.floe.transport;

import java.nio.ByteBuffer;
import java.util.List;

/// How frames prove where they come from.
///
/// Without a key ([Mode#NONE]) the cluster id, node ids and session numbers keep apart what was
/// configured apart; they stop mistakes, nobody who can send packets into the network.
public final class Authentication {
  /// Numbers are on the wire.
  public enum Mode {
    /// Cross-talk protection only.
    NONE(0),
    /// Every frame carries 16 bytes of HMAC-SHA-256: nothing forged, altered, replayed or left out
    /// is accepted. Not secret.
    HMAC_SHA256(1),
    /// AES-256-GCM: as above, and secret. Costs one copy on each side.
    AES_GCM(2);

    final int number;

    Mode(int number) {
      this.number = number;
    }
  }

  /// Fewest bytes of a key.
  public static final int KEY_BYTES_MIN = 16;

  /// Session ids are derived in every mode; without a real key they prove nothing.
  private static final Authentication NONE = new Authentication(Mode.NONE, List.of(new byte[1]));

  private final Mode mode;
  private final List<byte[]> keys;
  private final long keyBytesMax;

  private Authentication(Mode mode, List<byte[]> keys) {
    this(mode, keys, FrameAuthenticator.Gcm.KEY_BYTES_MAX);
  }

  private Authentication(Mode mode, List<byte[]> keys, long keyBytesMax) {
    this.mode = mode;
    this.keys = keys;
    this.keyBytesMax = keyBytesMax;
  }

  public static Authentication none() {
    return NONE;
  }

  /// Authenticated, not secret.
  ///
  /// @param key remaining bytes; at least [#KEY_BYTES_MIN], random, the same on all nodes
  /// @throws IllegalArgumentException if the key is too short
  public static Authentication hmacSha256(ByteBuffer key) {
    return new Authentication(Mode.HMAC_SHA256, List.of(checked(key)));
  }

  /// Authenticated and secret.
  ///
  /// @param key remaining bytes; at least [#KEY_BYTES_MIN], random, the same on all nodes
  /// @throws IllegalArgumentException if the key is too short
  public static Authentication aesGcm(ByteBuffer key) {
    return new Authentication(Mode.AES_GCM, List.of(checked(key)));
  }

  /// Signs handshakes with the same key, and accepts those of a second one too. Nodes can so change
  /// their key one at a time.
  ///
  /// @throws IllegalArgumentException if the key is too short, or the mode has no keys
  public Authentication alsoAccepting(ByteBuffer second) {
    if (mode == Mode.NONE) {
      throw new IllegalArgumentException("the mode NONE has no keys");
    }
    return new Authentication(mode, List.of(keys.getFirst(), checked(second)), keyBytesMax);
  }

  /// Updates a lane's key after so many encrypted bytes. No test could wait for the real limit.
  Authentication updatingKeysAfter(long bytes) {
    return new Authentication(mode, keys, bytes);
  }

  long keyBytesMax() {
    return keyBytesMax;
  }

  public Mode mode() {
    return mode;
  }

  /// The signing key first. Nobody may change the arrays.
  List<byte[]> keys() {
    return keys;
  }

  private static byte[] checked(ByteBuffer key) {
    if (key.remaining() < KEY_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the key has " + key.remaining() + " bytes, at least " + KEY_BYTES_MIN + " are needed");
    }
    byte[] bytes = new byte[key.remaining()];
    key.duplicate().get(bytes);
    return bytes;
  }

  /// The mode; never the key.
  @Override
  public String toString() {
    return mode.toString();
  }
}
