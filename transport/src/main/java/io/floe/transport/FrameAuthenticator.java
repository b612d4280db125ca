package io.floe.transport;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.function.IntFunction;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// What authenticates the frames of one direction of one lane of one session, with a key of its
/// own. The tag covers the header and the payload.
///
/// Thread-safety: none.
abstract sealed class FrameAuthenticator {
  static final int TAG_BYTES = 16;
  static final int KEY_BYTES = 32;

  /// Bytes that the seal adds to a frame.
  abstract int tagBytes();

  /// The other end knows key updates. Call it before a second thread uses this object.
  void enableKeyUpdates() {}

  /// @param keys gives the key of each generation; only AES-GCM goes beyond the first, 0
  /// @param keyBytesMax what AES-GCM encrypts with one key
  static FrameAuthenticator of(
      Authentication.Mode mode, IntFunction<byte[]> keys, long keyBytesMax) {
    return switch (mode) {
      case NONE -> new None();
      case HMAC_SHA256 -> new Hmac(keys.apply(0));
      case AES_GCM -> new Gcm(keys, keyBytesMax);
    };
  }

  /// No key: nothing is proven.
  static final class None extends FrameAuthenticator {
    @Override
    int tagBytes() {
      return 0;
    }
  }

  /// HMAC-SHA-256, its first 16 bytes.
  static final class Hmac extends FrameAuthenticator {
    private final Mac mac;
    private final byte[] full = new byte[32];

    Hmac(byte[] key) {
      try {
        mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("HMAC-SHA-256 is part of every JDK", e);
      }
    }

    @Override
    int tagBytes() {
      return TAG_BYTES;
    }

    void begin(byte[] header) {
      mac.update(header, 0, FrameHeader.BYTES);
    }

    /// Leaves position and limit of the part alone.
    void add(ByteBuffer part) {
      mac.update(part.duplicate());
    }

    void add(byte[] bytes, int offset, int length) {
      mac.update(bytes, offset, length);
    }

    void end(byte[] tag) {
      try {
        mac.doFinal(full, 0);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("a MAC has 32 bytes", e);
      }
      System.arraycopy(full, 0, tag, 0, TAG_BYTES);
    }

    boolean matches(byte[] header, byte[] payload, int offset, int length, byte[] tag) {
      begin(header);
      add(payload, offset, length);
      byte[] own = new byte[TAG_BYTES];
      end(own);
      return MessageDigest.isEqual(own, tag);
    }
  }

  /// AES-256-GCM. The nonce counts what was sealed and stands in the header: the sequence would not
  /// do, since a frame that was refused after it was sealed leaves its sequence to the next one.
  ///
  /// With key updates, the nonce's upper 24 bits are the generation of the frame's key. The sender
  /// moves to the next one by itself, so an update needs no message and no pause. Release 0.2.0
  /// knows only the first key, and counts in all 64 bits.
  static final class Gcm extends FrameAuthenticator {
    /// RFC 8446, section 5.5, allows one key about 2^38 bytes.
    static final long KEY_BYTES_MAX = 1L << 36;

    private static final int TAG_BITS = TAG_BYTES * 8;
    private static final int COUNTER_BITS = 40;

    private final IntFunction<byte[]> keys;
    private final long keyBytesMax;
    private final Cipher cipher;
    private final byte[] nonce = new byte[12];
    private final ByteBuffer nonceView = ByteBuffer.wrap(nonce).order(ByteOrder.LITTLE_ENDIAN);
    private long encrypted;
    private boolean hasKeyUpdates;
    private int generation;
    private SecretKeySpec key;
    private long keyBytes;

    private Gcm(IntFunction<byte[]> keys, long keyBytesMax) {
      this.keys = keys;
      this.keyBytesMax = keyBytesMax;
      this.key = new SecretKeySpec(keys.apply(0), "AES");
      try {
        cipher = Cipher.getInstance("AES/GCM/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM is part of every JDK", e);
      }
    }

    @Override
    int tagBytes() {
      return TAG_BYTES;
    }

    @Override
    void enableKeyUpdates() {
      hasKeyUpdates = true;
    }

    /// Puts the nonce into the header, and header, sealed payload and tag into the target.
    ///
    /// @param first part of the payload; position and limit stay as they are
    void encrypt(byte[] header, ByteBuffer first, ByteBuffer[] parts, byte[] target) {
      try {
        if (hasKeyUpdates && keyBytes >= keyBytesMax) {
          encrypted = (generation + 1L) << COUNTER_BITS;
        }
        putNonce(header, ++encrypted);
        System.arraycopy(header, 0, target, 0, FrameHeader.BYTES);
        begin(Cipher.ENCRYPT_MODE, header);
        ByteBuffer out =
            ByteBuffer.wrap(target, FrameHeader.BYTES, target.length - FrameHeader.BYTES);
        cipher.update(first.duplicate(), out);
        for (ByteBuffer part : parts) {
          cipher.update(part.duplicate(), out);
        }
        cipher.doFinal(ByteBuffer.allocate(0), out);
        keyBytes += out.position();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("a frame could not be encrypted", e);
      }
    }

    /// Opens `length` bytes, the tag included.
    ///
    /// @return whether they are authentic; if not, the target's bytes mean nothing
    boolean decrypt(
        byte[] header, byte[] source, int offset, int length, byte[] target, int position) {
      try {
        begin(Cipher.DECRYPT_MODE, header);
        cipher.doFinal(source, offset, length, target, position);
        return true;
      } catch (AEADBadTagException e) {
        return false;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("a frame could not be decrypted", e);
      }
    }

    private void begin(int direction, byte[] header) throws GeneralSecurityException {
      System.arraycopy(header, FrameHeader.NONCE_POSITION, nonce, 4, 8);
      int named = hasKeyUpdates ? (int) (nonceView.getLong(4) >>> COUNTER_BITS) : 0;
      if (named != generation) {
        generation = named;
        key = new SecretKeySpec(keys.apply(named), "AES");
        keyBytes = 0;
      }
      cipher.init(direction, key, new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(header, 0, FrameHeader.BYTES);
    }

    private static void putNonce(byte[] header, long value) {
      ByteBuffer.wrap(header)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putLong(FrameHeader.NONCE_POSITION, value);
    }
  }
}
