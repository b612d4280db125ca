package io.floe.model.schema;

/// Bounds of the registry's state. They are constants, because every node must decide alike.
public final class SchemaLimits {
  /// A compressed schema with its references. An entry of the metadata log may have 128 KiB.
  public static final int SCHEMA_BYTES_MAX = 120 << 10;

  /// Everything together. Users, ACLs and quotas take up to 42 MB of a snapshot's 72 MiB.
  public static final int REGISTRY_BYTES_MAX = 16 << 20;

  /// What an id counts. It does so for ever, because its fingerprint outlives its schema. An
  /// imported GUID counts the same again.
  public static final int ID_BYTES = 64;

  /// What a version, or a subject's settings, count besides the subject's name.
  private static final int ENTRY_BYTES = 128;

  public static final int SUBJECT_BYTES_MAX = 512;

  /// The ids that a recovery skips, because the lost nodes may have assigned them.
  public static final int RECOVERY_MARGIN = 1_000_000;

  /// The highest id that an import may bring. The rest is left for new schemas and recoveries.
  public static final int IMPORTED_ID_MAX = 2_000_000_000;

  private SchemaLimits() {}

  public static int entryBytes(String subject) {
    return ENTRY_BYTES + SubjectNames.sizeBytes(subject);
  }
}
