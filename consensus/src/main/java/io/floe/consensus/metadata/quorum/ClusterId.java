package io.floe.consensus.metadata.quorum;

import io.floe.consensus.raft.core.GroupId;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;

/// The cluster id that operators and Kafka clients see: the Raft group id in 22 base64 characters.
public final class ClusterId {
  private static final int BYTES = 16;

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
}
