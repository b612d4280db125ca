package io.floe.schemas.format;

/// Bounds of the time and memory that a schema or a record can take.
public final class FormatLimits {
  /// Characters of one schema.
  public static final int TEXT_CHARS_MAX = 1 << 20;

  /// Schemas that one schema references, directly or not, and their characters together.
  public static final int REFERENCES_MAX = 500;

  public static final int REFERENCED_CHARS_MAX = 4 << 20;

  /// The length of a chain of references.
  public static final int REFERENCE_DEPTH_MAX = 32;

  /// Levels of arrays and objects in any JSON text.
  public static final int JSON_DEPTH_MAX = 256;

  /// Levels of Avro types, and of values in a record.
  public static final int DEPTH_MAX = 100;

  /// Levels of brackets in a Protobuf schema. `protoc` allows 31 levels of messages.
  public static final int PROTOBUF_DEPTH_MAX = 40;

  /// An Avro schema's types with each name replaced by its definition, and the values in one
  /// Protobuf record.
  public static final int ELEMENTS_MAX = 200_000;

  /// The fields that each named type of an Avro schema reaches, added up over all of them.
  public static final int REACHED_FIELDS_MAX = 500_000;

  /// Pairs of braces in a Protobuf schema. Wire's parser takes quadratic time in them.
  public static final int BLOCKS_MAX = 10_000;

  private static final int DECODED_CHARS_MIN = 256 << 10;
  private static final int DECODED_CHARS_PER_BYTE = 256;
  private static final int DECODED_CHARS_MAX = 8 << 20;

  private FormatLimits() {}

  /// The characters of JSON that a record may become. A few bytes can stand for 2^60 nulls.
  public static int decodedCharsMax(int recordBytes) {
    return (int)
        Math.min(
            DECODED_CHARS_MAX, DECODED_CHARS_MIN + (long) DECODED_CHARS_PER_BYTE * recordBytes);
  }
}
