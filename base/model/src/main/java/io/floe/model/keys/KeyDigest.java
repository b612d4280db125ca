package io.floe.model.keys;

import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The first 128 bits of a key's SHA-256. Keys with equal digests count as equal.
public record KeyDigest(long high, long low) implements Comparable<KeyDigest> {
  /// Also lets a hash map bear keys that were crafted to share a hash code.
  @Override
  public int compareTo(KeyDigest other) {
    return high != other.high ? Long.compare(high, other.high) : Long.compare(low, other.low);
  }

  /// Computes digests without allocating. Thread-safety: none.
  public static final class Hasher {
    private final MessageDigest sha256;
    private final byte[] scratch = new byte[256];
    private final ByteBuffer result = ByteBuffer.wrap(scratch);

    public Hasher() {
      try {
        sha256 = MessageDigest.getInstance("SHA-256");
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has SHA-256", e);
      }
    }

    /// Hashes the key of the current record. The result is [#high()] and [#low()].
    public Hasher hashKey(RecordCursor record) {
      return hash(record.buffer(), record.contentPosition(), record.keySize());
    }

    private Hasher hash(ByteBuffer bytes, int position, int length) {
      for (int done = 0; done < length; done += scratch.length) {
        int part = Math.min(scratch.length, length - done);
        bytes.get(position + done, scratch, 0, part);
        sha256.update(scratch, 0, part);
      }
      try {
        sha256.digest(scratch, 0, scratch.length);
      } catch (DigestException e) {
        throw new IllegalStateException(e);
      }
      return this;
    }

    public long high() {
      return result.getLong(0);
    }

    public long low() {
      return result.getLong(Long.BYTES);
    }

    public KeyDigest digest() {
      return new KeyDigest(high(), low());
    }
  }

  public static KeyDigest of(byte[] key) {
    return new Hasher().hash(ByteBuffer.wrap(key), 0, key.length).digest();
  }
}
