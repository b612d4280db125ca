package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A SCRAM mechanism. The codes are Kafka's, and are stored.
public enum ScramMechanism {
  SHA_256(1, 256),
  SHA_512(2, 512);

  private final byte code;
  private final int bits;

  ScramMechanism(int code, int bits) {
    this.code = (byte) code;
    this.bits = bits;
  }

  public byte code() {
    return code;
  }

  /// The length of the hash, and so of the keys.
  public int bits() {
    return bits;
  }

  /// Such as `SCRAM-SHA-256`.
  public String saslName() {
    return "SCRAM-SHA-" + bits;
  }

  /// The mechanism with this code, or null.
  public static @Nullable ScramMechanism of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }

  /// The mechanism with this SASL name, or null.
  public static @Nullable ScramMechanism named(String saslName) {
    return Arrays.stream(values())
        .filter(each -> each.saslName().equals(saslName))
        .findAny()
        .orElse(null);
  }
}
