package io.floe.model.security;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a quota limits, per second and per node. The codes are stored.
public enum QuotaKind {
  PRODUCE_BYTES(1, "producer_byte_rate"),
  FETCH_BYTES(2, "consumer_byte_rate"),
  /// Partitions that are created or deleted.
  PARTITION_MUTATIONS(3, "controller_mutation_rate"),
  /// The only quota of an IP address, and of nothing else.
  CONNECTIONS(4, "connection_creation_rate");

  private final byte code;
  private final String key;

  QuotaKind(int code, String key) {
    this.code = (byte) code;
    this.key = key;
  }

  public byte code() {
    return code;
  }

  /// Kafka's name.
  public String key() {
    return key;
  }

  /// The kind with this code, or null.
  public static @Nullable QuotaKind of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findAny().orElse(null);
  }

  /// The kind with this key, or null.
  public static @Nullable QuotaKind named(String key) {
    return Arrays.stream(values()).filter(each -> each.key.equals(key)).findAny().orElse(null);
  }

  /// Why a key that [#named] does not know is refused.
  public static String unknownKeyProblem(String key) {
    String problem =
        key.equals("request_percentage")
            ? "request_percentage is not supported: Floe does not measure thread time per client"
            : "unknown quota " + SecurityRules.quoted(key);
    return problem
        + "; the quotas are "
        + Arrays.stream(values()).map(QuotaKind::key).collect(Collectors.joining(", "));
  }
}
