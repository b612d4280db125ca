package io.floe.schemas.avro;

import org.apache.avro.Schema;

/// Recognizes a value of the schema `"bytes"` that lacks Avro's length, as Confluent's serializers
/// write it. [AvroEncoder] and other serializers write the length, so a payload that begins with
/// the length of its rest is read as ordinary Avro. Nothing else in a record tells the two apart.
///
/// A decimal always needs its length: it is so short that many numbers would be misread.
final class BareBytes {
  private static final int LENGTH_BYTES_MAX = 5;

  private BareBytes() {}

  /// Whether the whole payload is the value.
  static boolean isBare(Schema root, byte[] payload) {
    if (root.getType() != Schema.Type.BYTES || root.getLogicalType() != null) {
      return false;
    }
    long zigZag = 0;
    for (int i = 0; i < Math.min(payload.length, LENGTH_BYTES_MAX); i++) {
      zigZag |= (payload[i] & 0x7FL) << (7 * i);
      if (payload[i] >= 0) {
        return zigZag != 2L * (payload.length - i - 1);
      }
    }
    return true;
  }
}
