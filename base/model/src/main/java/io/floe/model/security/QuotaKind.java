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
  CONNECTIONS(4, "connection_creation_rate"),
  /// The time that threads spend on Kafka requests, as a percentage of one thread. It is charged in
  /// nanoseconds, and stored from feature level 6 on.
  REQUEST_TIME(5, "request_percentage");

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
    return "unknown quota "
        + SecurityRules.quoted(key)
        + "; the quotas are "
        + Arrays.stream(values()).map(QuotaKind::key).collect(Collectors.joining(", "));
  }
}
