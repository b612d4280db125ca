package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// How an ACL's name matches the name of a resource. The names and codes are Kafka's, and the codes
/// are stored.
public enum PatternType {
  LITERAL(3),
  PREFIXED(4);

  private final byte code;

  PatternType(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  /// The value with this code, or null.
  public static @Nullable PatternType of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }
}
