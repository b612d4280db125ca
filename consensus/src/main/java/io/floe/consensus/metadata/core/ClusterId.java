package io.floe.consensus.metadata.core;

import io.floe.consensus.raft.core.GroupId;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The cluster id that operators and Kafka clients see: the Raft group id in 22 base64 characters.
///
/// A recovery gives a cluster a new id, from which any node can tell which of the two is outdated:
///
/// ```
///   0                              8            10                 16
///   +------------------------------+------------+------------------+
///   | those of the first id        | recoveries | random           |
///   +------------------------------+------------+------------------+
/// ```
///
/// The first id is a random UUID, whose variant bit makes `recoveries` negative, which counts as 0.
public final class ClusterId {
  private static final int BYTES = 16;
  private static final int RANDOM_BITS = 48;

  private ClusterId() {}

  /// Encodes a random id.
  public static String of(UUID drawn) {
    ByteBuffer bytes =
        ByteBuffer.allocate(BYTES)
            .putLong(drawn.getMostSignificantBits())
            .putLong(drawn.getLeastSignificantBits());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /// The group of a cluster.
  ///
  /// @throws IllegalArgumentException if the text is none of [#of]
  public static GroupId group(String clusterId) {
    byte[] bytes = Base64.getUrlDecoder().decode(clusterId);
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("cluster id " + clusterId + " is not one of Floe's");
    }
    ByteBuffer numbers = ByteBuffer.wrap(bytes);
    return new GroupId(new UUID(numbers.getLong(), numbers.getLong()));
  }

  /// The id that a recovery gives to a cluster.
  ///
  /// @param nonce random
  public static String successor(String clusterId, long nonce) {
    UUID previous = group(clusterId).value();
    long random = nonce & ((1L << RANDOM_BITS) - 1);
    return of(
        new UUID(
            previous.getMostSignificantBits(), (recoveries(previous) + 1) << RANDOM_BITS | random));
  }

  /// Whether one or more recoveries turned the cluster `earlier` into `later`. False for any text
  /// that is no cluster id.
  public static boolean succeeds(@Nullable String later, @Nullable String earlier) {
    if (later == null || earlier == null) {
      return false;
    }
    try {
      UUID one = group(later).value();
      UUID other = group(earlier).value();
      return one.getMostSignificantBits() == other.getMostSignificantBits()
          && recoveries(one) > recoveries(other);
    } catch (IllegalArgumentException notAnId) {
      return false;
    }
  }

  /// Whether two different clusters descend from the same one. False for any text that is no
  /// cluster id.
  public static boolean isRelative(String one, String other) {
    try {
      UUID id = group(other).value();
      return !one.equals(other)
          && of(id).equals(other)
          && group(one).value().getMostSignificantBits() == id.getMostSignificantBits();
    } catch (IllegalArgumentException notAnId) {
      return false;
    }
  }

  /// The number of recoveries that led to this id. 0 for any text that is no cluster id.
  static int recoveries(String clusterId) {
    try {
      return (int) recoveries(group(clusterId).value());
    } catch (IllegalArgumentException notAnId) {
      return 0;
    }
  }

  private static long recoveries(UUID id) {
    return Math.max(0, id.getLeastSignificantBits() >> RANDOM_BITS);
  }
}
