package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataVersion.V12;
import static io.floe.consensus.metadata.core.MetadataVersion.V14;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.UUID;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.codedOrNull;
import static io.floe.model.bytes.Formats.implied;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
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
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The formats of the schema registry: the changes in its command, and its snapshot pieces.
///
/// ```
///   A snapshot piece begins with its kind (u8). The kinds come in this order:
///   1  head      i64 revision, i64 settings revision, i32 next id
///   2  id        i32 id, fingerprint, u8 isSet, schema without its fingerprint if so
///   3  version   text subject, i64 subject's revision, version
///   4  settings  text subject, settings
///   5  settings  text subject, extended settings; among kind 4, since version 14
///   6  guid      i32 id, uuid; since version 14
/// ```
final class SchemaCodec {
  // The constants of these enums count from 1, in the order of their declaration.
  private static final Format<SchemaFormat> FORMAT =
      coded(SchemaFormat.class, codes(SchemaFormat.values()));
  private static final Format<?> COMPATIBILITY =
      codedOrNull(CompatibilityLevel.class, codes(CompatibilityLevel.values()));
  private static final Format<?> MODE =
      codedOrNull(RegistryMode.class, codes(RegistryMode.values()));

  /// 0 inherited, 1 false, 2 true.
  private static final Format<@Nullable Boolean> OPTION =
      U8.<@Nullable Boolean>as(Boolean.class, SchemaCodec::option, SchemaCodec::codeOf);

  private static final Format<RegistrySettings> SETTINGS =
      record(RegistrySettings.class, COMPATIBILITY, OPTION, implied(null), MODE);
  private static final Format<RegistrySettings> EXTENDED_SETTINGS =
      record(
          RegistrySettings.class, COMPATIBILITY, OPTION, MODE, OPTION.named("validateNewSchemas"));

  private static final Format<Fingerprint> FINGERPRINT = record(Fingerprint.class, I64, I64);
  private static final Format<List<SchemaReference>> REFERENCES =
      list(I32, record(SchemaReference.class, TEXT, TEXT, I32));
  private static final Format<Subject.Version> VERSION =
      record(Subject.Version.class, I32, I32, FLAG);

  private static final Format<StoredSchema> SCHEMA =
      Format.of(
          StoredSchema.class,
          FINGERPRINT.bytesMin() + 9,
          (out, schema) -> writeSchema(FINGERPRINT.write(out, schema.fingerprint()), schema),
          in -> readSchema(in, FINGERPRINT.read(in)));

  static final VersionedUnion<SchemaChange> CHANGES =
      VersionedUnion.of(SchemaChange.class)
          .add(1, V12, Register.class, TEXT, I32, I32, SCHEMA.named("schema"))
          .add(2, V12, Delete.class, TEXT, I32, FLAG)
          .add(3, V12, Configure.class, TEXT, SETTINGS)
          .add(4, V12, SkipIds.class, I32)
          .add(5, V14, Configure.class, TEXT, EXTENDED_SETTINGS)
          .add(6, V14, ImportGuid.class, I32, UUID)
          .build();

  private SchemaCodec() {}

  static boolean needsVersion14(SchemaState state) {
    return !state.importedGuids().isEmpty()
        || state.settings().values().stream().anyMatch(SchemaCodec::isExtended);
  }

  private static boolean isExtended(RegistrySettings settings) {
    return settings.validateNewSchemas() != null;
  }

  /// @param piece begins the next piece
  static void writeState(SchemaState state, Supplier<ByteWriter> piece) {
    piece.get().u8(1).i64(state.revision()).i64(state.settingsRevision()).i32(state.nextId());
    for (var entry : state.fingerprints().entrySet()) {
      StoredSchema schema = state.schema(entry.getKey());
      ByteWriter out = piece.get().u8(2).i32(entry.getKey());
      FINGERPRINT.write(out, entry.getValue()).flag(schema != null);
      if (schema != null) {
        writeSchema(out, schema);
      }
    }
    for (Subject subject : state.subjects().values()) {
      for (Subject.Version version : subject.all()) {
        VERSION.write(piece.get().u8(3).text(subject.name()).i64(subject.revision()), version);
      }
    }
    for (var entry : state.settings().entrySet()) {
      boolean isExtended = isExtended(entry.getValue());
      ByteWriter out = piece.get().u8(isExtended ? 5 : 4).text(entry.getKey());
      (isExtended ? EXTENDED_SETTINGS : SETTINGS).write(out, entry.getValue());
    }
    state.importedGuids().forEach((id, guid) -> UUID.write(piece.get().u8(6).i32(id), guid));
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
        Fingerprint fingerprint = FINGERPRINT.read(in);
        draft.putId(id, fingerprint);
        if (in.flag()) {
          draft.putSchema(id, readSchema(in, fingerprint));
        }
      }
      case 3 -> draft.putVersion(in.text(), in.i64(), VERSION.read(in));
      case 4 -> draft.putSettings(in.text(), SETTINGS.read(in));
      case 5 -> draft.putSettings(in.text(), EXTENDED_SETTINGS.read(in));
      case 6 -> draft.putGuid(in.i32(), UUID.read(in));
      default -> throw new MalformedBytes("metadata snapshot: unknown schema piece " + kind);
    }
  }

  private static void writeSchema(ByteWriter out, StoredSchema schema) {
    FORMAT.write(out, schema.format()).bytes(schema.text().compressed());
    REFERENCES.write(out, schema.references());
  }

  private static StoredSchema readSchema(ByteReader in, Fingerprint fingerprint) {
    return new StoredSchema(
        FORMAT.read(in), SchemaText.ofCompressed(in.bytes()), REFERENCES.read(in), fingerprint);
  }

  private static <E> ToIntFunction<E> codes(E[] constants) {
    List<E> order = List.of(constants);
    return constant -> order.indexOf(constant) + 1;
  }

  private static int codeOf(@Nullable Boolean option) {
    return option == null ? 0 : option ? 2 : 1;
  }

  private static @Nullable Boolean option(int code) {
    if (code > 2) {
      throw new MalformedBytes("unknown code " + code + " of an option");
    }
    return code == 0 ? null : code == 2;
  }
}
