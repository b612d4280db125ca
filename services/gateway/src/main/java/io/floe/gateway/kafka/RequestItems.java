package io.floe.gateway.kafka;

import io.floe.model.metadata.MetadataLimits;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// A look over the items of a request before Kafka's parser takes it. The parser puts those of some
/// requests into a hash table that takes the cube of the number of equal keys: a kilobyte with the
/// same topic a thousand times would keep a network thread busy for seconds, a megabyte for ever.
final class RequestItems {
  /// The requests with such tables.
  static final Set<ApiKeys> HASHED =
      EnumSet.of(
          ApiKeys.PRODUCE,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.JOIN_GROUP,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.ELECT_LEADERS,
          ApiKeys.DESCRIBE_LOG_DIRS,
          ApiKeys.ALTER_REPLICA_LOG_DIRS,
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.SHARE_FETCH,
          ApiKeys.SHARE_ACKNOWLEDGE,
          ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.UPDATE_RAFT_VOTER,
          ApiKeys.BEGIN_QUORUM_EPOCH,
          ApiKeys.END_QUORUM_EPOCH,
          ApiKeys.BROKER_REGISTRATION,
          ApiKeys.CONTROLLER_REGISTRATION);

  /// Proper clients name a thing once. Other names may have the same hash, but not so many.
  private static final int EQUAL_MAX = 32;

  /// All partitions of the largest cluster, each in a topic of its own. A few bytes of a request
  /// take a hundred in memory.
  private static final int ITEMS_MAX = 2 * MetadataLimits.CLUSTER_PARTITIONS_MAX;

  private final ByteBuffer request;
  private int items;

  /// The request is well-formed, but exceeds one of the two limits.
  static final class TooMany extends InvalidRequestException {
    private static final long serialVersionUID = 1;

    TooMany(String message) {
      super(message);
    }
  }

  private RequestItems(ByteBuffer request) {
    this.request = request;
  }

  /// Looks at a request behind its header.
  ///
  /// @throws InvalidRequestException when the parser should not get it
  static void check(ApiKeys api, short version, ByteBuffer request) {
    if (HASHED.contains(api)) {
      var _ =
          new RequestItems(request.duplicate()).struct(api.messageType.requestSchemas()[version]);
    }
  }

  /// Returns the first value that is larger than a byte: the key, or the part of it that differs.
  private @Nullable Object struct(Schema schema) {
    Object key = null;
    for (BoundField field : schema.fields()) {
      Object value = value(field.def.type);
      if (key == null && !(value instanceof Byte)) {
        key = value;
      }
    }
    return key;
  }

  private @Nullable Object value(Type type) {
    if (type.isArray()) {
      array(type);
      return null;
    }
    return switch (type) {
      case Schema schema -> struct(schema);
      case TaggedFields _ -> {
        skipTagged();
        yield null;
      }
      default -> type.read(request);
    };
  }

  private void array(Type type) {
    int length =
        type instanceof CompactArrayOf
            ? ByteUtils.readUnsignedVarint(request) - 1
            : request.getInt();
    count(length);
    Type element = type.arrayElementType().orElseThrow();
    Map<Integer, Integer> equal = new HashMap<>();
    for (int i = 0; i < length; i++) {
      Object key = value(element);
      if (length > EQUAL_MAX
          && element instanceof Schema
          && key != null
          && equal.merge(key.hashCode(), 1, Integer::sum) > EQUAL_MAX) {
        throw new TooMany("it names the same item more than " + EQUAL_MAX + " times");
      }
    }
  }

  private void skipTagged() {
    int length = ByteUtils.readUnsignedVarint(request);
    count(length);
    for (int i = 0; i < length; i++) {
      var _ = ByteUtils.readUnsignedVarint(request);
      int sizeBytes = ByteUtils.readUnsignedVarint(request);
      if (sizeBytes < 0) {
        // Else it would go back, and over the same bytes again.
        throw new InvalidRequestException("it has a field of " + sizeBytes + " bytes");
      }
      request.position(request.position() + sizeBytes);
    }
  }

  private void count(int more) {
    items += Math.max(0, more);
    if (items < 0 || items > ITEMS_MAX) {
      throw new TooMany("it has more than " + ITEMS_MAX + " items");
    }
  }
}
