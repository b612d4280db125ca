package io.floe.consensus.metadata.core;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaChange.Configure;
import io.floe.model.schema.SchemaChange.Delete;
import io.floe.model.schema.SchemaChange.ImportGuid;
import io.floe.model.schema.SchemaChange.Register;
import io.floe.model.schema.SchemaChange.SkipIds;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.SchemaText;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stored form of the schema registry, since version 12.
///
/// ```
///   command 44   i64 checked revision, change
///   event 41     change
///
///   change       u8 1, text subject, i32 id, i32 version, fingerprint, schema
///                u8 2, text subject, i32 version, u8 isPermanent
///                u8 3, text subject, settings
///                u8 4, i32 next id
///                u8 5, text subject, settings, u8 validateNewSchemas   (since version 14)
///                u8 6, i32 id, guid                                    (since version 14)
///   guid         i64 high, i64 low
///   fingerprint  i64 high, i64 low
///   schema       u8 format, i32 length, zlib of UTF-8, i32 n, n × {text name, text subject, i32 version}
///   settings     u8 compatibility, u8 normalize (1 false, 2 true), u8 mode; 0 is inherited
///
///   snapshot piece 19 begins with a u8, and its kinds come in this order:
///   1  head      i64 revision, i64 settings revision, i32 next id
///   2  id        i32 id, fingerprint, u8 isSet, schema if so
///   3  version   text subject, i64 subject's revision, i32 version, i32 id, u8 isDeleted
///   4  settings  text subject, settings
///   5  settings  text subject, settings, u8 validateNewSchemas; among kind 4, since version 14
///   6  guid      i32 id, guid; since version 14
/// ```
///
/// Formats, compatibility levels and modes count from 1, in the order of their enums.
/// `validateNewSchemas` has the codes of `normalize`, and kind 5 is used only if it is set.
final class SchemaCodec {
  private static final int REFERENCE_BYTES_MIN = 2 + 2 + 4;
  private static final List<SchemaFormat> FORMATS = List.of(SchemaFormat.values());
  private static final List<CompatibilityLevel> LEVELS = List.of(CompatibilityLevel.values());
  private static final List<RegistryMode> MODES = List.of(RegistryMode.values());
  private static final List<Boolean> FLAGS = List.of(false, true);

  private SchemaCodec() {}

  /// The lowest version that can say all of a change.
  static int versionOf(SchemaChange change) {
    return change instanceof ImportGuid
            || (change instanceof Configure configure && isExtended(configure.settings()))
        ? MetadataCodec.VERSION_14
        : MetadataCodec.VERSION_12;
  }

  static boolean needsVersion14(SchemaState state) {
    return !state.importedGuids().isEmpty()
        || state.settings().values().stream().anyMatch(SchemaCodec::isExtended);
  }

  private static boolean isExtended(RegistrySettings settings) {
    return settings.validateNewSchemas() != null;
  }

  static void writeChange(ByteWriter out, SchemaChange change) {
    switch (change) {
      case Register(String subject, StoredSchema schema, int id, int version) -> {
        writeFingerprint(out.u8(1).text(subject).i32(id).i32(version), schema.fingerprint());
        writeSchema(out, schema);
      }
      case Delete(String subject, int version, boolean isPermanent) ->
          out.u8(2).text(subject).i32(version).flag(isPermanent);
      case Configure(String subject, RegistrySettings settings) ->
          writeSettings(out.u8(isExtended(settings) ? 5 : 3).text(subject), settings);
      case SkipIds(int nextId) -> out.u8(4).i32(nextId);
      case ImportGuid(int id, UUID guid) -> writeGuid(out.u8(6).i32(id), guid);
    }
  }

  static SchemaCommand readCommand(ByteReader in) {
    long revision = in.i64();
    return new SchemaCommand(readChange(in), revision);
  }

  static SchemaChange readChange(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> {
        String subject = in.text();
        int id = in.i32();
        int version = in.i32();
        yield new Register(subject, readSchema(in, readFingerprint(in)), id, version);
      }
      case 2 -> new Delete(in.text(), in.i32(), in.flag());
      case 3, 5 -> new Configure(in.text(), readSettings(in, kind == 5));
      case 4 -> new SkipIds(in.i32());
      case 6 -> new ImportGuid(in.i32(), readGuid(in));
      default -> throw new MalformedBytes("unknown kind " + kind + " of a schema change");
    };
  }

  /// @param piece begins the next piece
  static void writeState(SchemaState state, Supplier<ByteWriter> piece) {
    piece.get().u8(1).i64(state.revision()).i64(state.settingsRevision()).i32(state.nextId());
    state
        .fingerprints()
        .forEach(
            (id, fingerprint) -> {
              StoredSchema schema = state.schema(id);
              ByteWriter out = piece.get().u8(2).i32(id);
              writeFingerprint(out, fingerprint);
              out.flag(schema != null);
              if (schema != null) {
                writeSchema(out, schema);
              }
            });
    for (Subject subject : state.subjects().values()) {
      for (Subject.Version version : subject.all()) {
        ByteWriter out = piece.get().u8(3).text(subject.name()).i64(subject.revision());
        out.i32(version.number()).i32(version.id()).flag(version.isDeleted());
      }
    }
    state
        .settings()
        .forEach(
            (subject, settings) ->
                writeSettings(
                    piece.get().u8(isExtended(settings) ? 5 : 4).text(subject), settings));
    state.importedGuids().forEach((id, guid) -> writeGuid(piece.get().u8(6).i32(id), guid));
  }

  static void readPiece(ByteReader in, SchemaState.Draft draft) {
    int kind = in.u8();
    switch (kind) {
      case 1 -> {
        draft.revision = in.i64();
        draft.settingsRevision = in.i64();
        draft.nextId = in.i32();
      }
      case 2 -> {
        int id = in.i32();
        Fingerprint fingerprint = readFingerprint(in);
        draft.putId(id, fingerprint);
        if (in.flag()) {
          draft.putSchema(id, readSchema(in, fingerprint));
        }
      }
      case 3 ->
          draft.putVersion(in.text(), in.i64(), new Subject.Version(in.i32(), in.i32(), in.flag()));
      case 4, 5 -> draft.putSettings(in.text(), readSettings(in, kind == 5));
      case 6 -> draft.putGuid(in.i32(), readGuid(in));
      default -> throw new MalformedBytes("metadata snapshot: unknown schema piece " + kind);
    }
  }

  private static void writeFingerprint(ByteWriter out, Fingerprint fingerprint) {
    out.i64(fingerprint.high()).i64(fingerprint.low());
  }

  private static Fingerprint readFingerprint(ByteReader in) {
    return new Fingerprint(in.i64(), in.i64());
  }

  private static void writeSchema(ByteWriter out, StoredSchema schema) {
    out.u8(code(FORMATS, schema.format())).bytes(schema.text().compressed());
    out.i32(schema.references().size());
    schema
        .references()
        .forEach(each -> out.text(each.name()).text(each.subject()).i32(each.version()));
  }

  private static StoredSchema readSchema(ByteReader in, Fingerprint fingerprint) {
    SchemaFormat format = value(FORMATS, in.u8());
    if (format == null) {
      throw new MalformedBytes("a schema has no format");
    }
    SchemaText text = SchemaText.ofCompressed(in.bytes());
    List<SchemaReference> references = new ArrayList<>();
    for (int left = in.count(REFERENCE_BYTES_MIN); left > 0; left--) {
      references.add(new SchemaReference(in.text(), in.text(), in.i32()));
    }
    return new StoredSchema(format, text, references, fingerprint);
  }

  private static void writeSettings(ByteWriter out, RegistrySettings settings) {
    out.u8(code(LEVELS, settings.compatibility())).u8(code(FLAGS, settings.normalize()));
    out.u8(code(MODES, settings.mode()));
    if (isExtended(settings)) {
      out.u8(code(FLAGS, settings.validateNewSchemas()));
    }
  }

  private static RegistrySettings readSettings(ByteReader in, boolean isExtended) {
    CompatibilityLevel level = value(LEVELS, in.u8());
    Boolean normalize = value(FLAGS, in.u8());
    RegistryMode mode = value(MODES, in.u8());
    return new RegistrySettings(level, normalize, isExtended ? value(FLAGS, in.u8()) : null, mode);
  }

  private static void writeGuid(ByteWriter out, UUID guid) {
    out.i64(guid.getMostSignificantBits()).i64(guid.getLeastSignificantBits());
  }

  private static UUID readGuid(ByteReader in) {
    return new UUID(in.i64(), in.i64());
  }

  private static <T> int code(List<T> values, @Nullable T value) {
    return value == null ? 0 : values.indexOf(value) + 1;
  }

  private static <T> @Nullable T value(List<T> values, int code) {
    if (code > values.size()) {
      throw new MalformedBytes("code " + code + " is none of " + values);
    }
    return code == 0 ? null : values.get(code - 1);
  }
}
