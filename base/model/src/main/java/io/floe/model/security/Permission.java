package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Whether an ACL allows or denies. The names and codes are Kafka's, and the codes are stored.
public enum Permission {
  DENY(2),
  ALLOW(3);

  private final byte code;

  Permission(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  /// The value with this code, or null.
  public static @Nullable Permission of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }
}
