package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What an ACL protects. The names and codes are Kafka's, and the codes are stored.
public enum ResourceType {
  TOPIC(2),
  GROUP(3),
  CLUSTER(4),
  TRANSACTIONAL_ID(5),
  DELEGATION_TOKEN(6),
  USER(7);

  private final byte code;

  ResourceType(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  /// The value with this code, or null.
  public static @Nullable ResourceType of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }
}
