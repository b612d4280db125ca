package io.floe.model.schema;

import org.jspecify.annotations.Nullable;

/// The settings of one subject, or the global ones. A null is inherited.
///
/// @param normalize whether schemas are normalized even if a request does not ask for it
/// @param validateNewSchemas false if a new schema needs only to be usable, like an imported one
public record RegistrySettings(
    @Nullable CompatibilityLevel compatibility,
    @Nullable Boolean normalize,
    @Nullable Boolean validateNewSchemas,
    @Nullable RegistryMode mode) {
  public static final RegistrySettings NONE = new RegistrySettings(null, null, null);

  public RegistrySettings(
      @Nullable CompatibilityLevel compatibility,
      @Nullable Boolean normalize,
      @Nullable RegistryMode mode) {
    this(compatibility, normalize, null, mode);
  }

  public RegistrySettings withMode(@Nullable RegistryMode other) {
    return new RegistrySettings(compatibility, normalize, validateNewSchemas, other);
  }

  /// Whether anything but the mode is set.
  public boolean hasConfig() {
    return compatibility != null || normalize != null || validateNewSchemas != null;
  }
}
