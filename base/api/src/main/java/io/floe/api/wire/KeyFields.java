package io.floe.api.wire;

import io.floe.api.log.KeyReadException;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.VersionConflict;

/// The fields of the messages about keys.
final class KeyFields {
  static final KeyReadException.Kind[] ERRORS = KeyReadException.Kind.values();

  private KeyFields() {}

  static Fields.Writer query(Fields.Writer out, KeyQuery query) {
    return out.int64(query.key().high())
        .int64(query.key().low())
        .flag(query.isHistory())
        .int64(query.fromOffset())
        .int64(query.fromVersion())
        .int32(query.limit());
  }

  static KeyQuery query(Fields.Reader in) {
    try {
      return new KeyQuery(
          new KeyDigest(in.int64(), in.int64()), in.flag(), in.int64(), in.int64(), in.int32());
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()));
    }
  }

  static Fields.Writer layout(Fields.Writer out, KeyLayout layout) {
    return out.flag(layout.hasIndex())
        .flag(layout.isVersioned())
        .flag(layout.isCompacted())
        .flag(layout.hasSlices())
        .int32(layout.partitions());
  }

  static KeyLayout layout(Fields.Reader in) {
    return new KeyLayout(in.flag(), in.flag(), in.flag(), in.flag(), in.notNegative("partitions"));
  }

  static Fields.Writer conflict(Fields.Writer out, VersionConflict conflict) {
    return out.int32(conflict.recordIndex()).int64(conflict.expected()).int64(conflict.last());
  }

  static VersionConflict conflict(Fields.Reader in) {
    return new VersionConflict(in.notNegative("recordIndex"), in.int64(), in.int64());
  }
}
