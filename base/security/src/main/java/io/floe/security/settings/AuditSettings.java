package io.floe.security.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `floe.security.audit`; `reference.conf` explains each key.
///
/// @param directory null for `audit` in the data directory
public record AuditSettings(
    boolean isEnabled,
    @Nullable Path directory,
    int fileBytesMax,
    int rotatedFilesMax,
    Duration repeatInterval) {
  /// Above the longest line.
  private static final int FILE_BYTES_MIN = 64 * 1024;

  /// @param isSecured what `auto` means
  static AuditSettings read(SectionReader reader, boolean isSecured) {
    String enabled = reader.choice("audit.enabled", List.of("auto", "on", "off"));
    return new AuditSettings(
        enabled.equals("auto") ? isSecured : enabled.equals("on"),
        reader.path("audit.directory"),
        reader.bytes("audit.file-bytes-max", FILE_BYTES_MIN, 1 << 30),
        reader.number("audit.rotated-files-max", 1, 1_000),
        reader.duration("audit.repeat-interval", Duration.ofSeconds(1), Duration.ofHours(1)));
  }
}
