package io.floe.model.schema;

import org.jspecify.annotations.Nullable;

/// The settings of one subject, or the global ones. A null is inherited.
///
/// @param normalize whether schemas are normalized even if a request does not ask for it
public record RegistrySettings(
    @Nullable CompatibilityLevel compatibility,
    @Nullable Boolean normalize,
    @Nullable RegistryMode mode) {
  public static final RegistrySettings NONE = new RegistrySettings(null, null, null);

  public RegistrySettings withMode(@Nullable RegistryMode other) {
    return new RegistrySettings(compatibility, normalize, other);
  }

  /// Whether anything but the mode is set.
  public boolean hasConfig() {
    return compatibility != null || normalize != null;
  }
}
