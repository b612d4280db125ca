package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.security.SecureRandom;

/// SipHash-2-4 with a 128-bit result. Its users treat keys with equal hashes as equal, so they draw
/// a secret key: no producer can then craft a collision that removes another's record.
///
/// Thread-safety: none. Source: Aumasson and Bernstein, "SipHash: a fast short-input PRF", and the
/// 128-bit variant of their reference implementation.
public final class KeyHash {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final long key0;
  private final long key1;
  private long v0;
  private long v1;
  private long v2;
  private long v3;
  private long low;
  private long high;

  /// The key's two little-endian words.
  public KeyHash(long key0, long key1) {
    this.key0 = key0;
    this.key1 = key1;
  }

  public static KeyHash random() {
    return new KeyHash(RANDOM.nextLong(), RANDOM.nextLong());
  }

  /// Hashes bytes of a big-endian buffer. The result is [#low()] and [#high()].
  public void hash(ByteBuffer bytes, int position, int length) {
    v0 = key0 ^ 0x736f6d6570736575L;
    v1 = key1 ^ 0x646f72616e646f6dL ^ 0xee;
    v2 = key0 ^ 0x6c7967656e657261L;
    v3 = key1 ^ 0x7465646279746573L;
    int at = position;
    int end = position + length;
    for (; end - at >= Long.BYTES; at += Long.BYTES) {
      absorb(Long.reverseBytes(bytes.getLong(at)));
    }
    long last = (long) length << 56;
    for (int shift = 0; at < end; at++, shift += Byte.SIZE) {
      last |= (bytes.get(at) & 0xFFL) << shift;
    }
    absorb(last);
    v2 ^= 0xee;
    low = squeeze();
    v1 ^= 0xdd;
    high = squeeze();
  }

  public long low() {
    return low;
  }

  public long high() {
    return high;
  }

  private void absorb(long word) {
    v3 ^= word;
    rounds(2);
    v0 ^= word;
  }

  private long squeeze() {
    rounds(4);
    return v0 ^ v1 ^ v2 ^ v3;
  }

  private void rounds(int count) {
    long a = v0;
    long b = v1;
    long c = v2;
    long d = v3;
    for (int i = 0; i < count; i++) {
      a += b;
      b = Long.rotateLeft(b, 13) ^ a;
      a = Long.rotateLeft(a, 32);
      c += d;
      d = Long.rotateLeft(d, 16) ^ c;
      a += d;
      d = Long.rotateLeft(d, 21) ^ a;
      c += b;
      b = Long.rotateLeft(b, 17) ^ c;
      c = Long.rotateLeft(c, 32);
    }
    v0 = a;
    v1 = b;
    v2 = c;
    v3 = d;
  }
}
