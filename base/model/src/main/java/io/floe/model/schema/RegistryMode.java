package io.floe.model.schema;

/// Which changes a subject accepts. The order is stored.
public enum RegistryMode {
  READWRITE,
  READONLY,
  /// As the global mode, it also applies to subjects that have a mode of their own.
  READONLY_OVERRIDE,
  /// Schemas bring their own ids and versions, and their compatibility is not checked.
  IMPORT;

  public boolean isReadOnly() {
    return this == READONLY || this == READONLY_OVERRIDE;
  }
}
