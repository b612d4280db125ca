package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What an ACL allows or denies. The names and codes are Kafka's, and the codes are stored.
public enum AclOperation {
  ALL(2),
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),
  CREATE_TOKENS(13),
  DESCRIBE_TOKENS(14),
  TWO_PHASE_COMMIT(15);

  private final byte code;

  AclOperation(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  /// The value with this code, or null.
  public static @Nullable AclOperation of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }
}
