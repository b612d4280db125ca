package io.floe.security.settings;

import com.typesafe.config.Config;
import io.floe.model.InvalidSettingsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `floe.security.audit`; `reference.conf` explains each key.
///
/// @param directory null for `audit` in the data directory
public record AuditSettings(
    boolean isEnabled,
    @Nullable Path directory,
    long fileBytesMax,
    int rotatedFilesMax,
    Duration repeatInterval) {
  private static final String SECTION = "floe.security.audit";

  /// Above the longest line.
  private static final long FILE_BYTES_MIN = 64 * 1024;

  private static final int ROTATED_FILES_MAX = 1_000;

  /// Errors: [InvalidSettingsException], also if the directory cannot be written.
  ///
  /// @param config resolved, with the section `floe`
  public static AuditSettings of(Config config, SecuritySettings security) {
    Config section = config.getConfig(SECTION);
    boolean isEnabled =
        section.getString("enabled").equals("auto")
            ? security.isEnabled() || security.mode() != SecuritySettings.Mode.OFF
            : section.getBoolean("enabled");
    String directory = section.getString("directory");
    AuditSettings settings =
        new AuditSettings(
            isEnabled,
            directory.isEmpty() ? null : Path.of(directory),
            section.getBytes("file-bytes-max"),
            section.getInt("rotated-files-max"),
            section.getDuration("repeat-interval"));
    List<String> mistakes = settings.mistakes();
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException(SECTION, mistakes);
    }
    return settings;
  }

  private List<String> mistakes() {
    List<String> mistakes = new ArrayList<>();
    if (isEnabled && directory != null && !canCreateFilesIn(directory.toAbsolutePath())) {
      mistakes.add("directory is " + directory + ", but must be a directory that can be written");
    }
    if (fileBytesMax < FILE_BYTES_MIN) {
      mistakes.add("file-bytes-max is " + fileBytesMax + ", but must be at least 64 KiB");
    }
    if (rotatedFilesMax < 1 || rotatedFilesMax > ROTATED_FILES_MAX) {
      mistakes.add(
          "rotated-files-max is " + rotatedFilesMax + ", but must be 1 to " + ROTATED_FILES_MAX);
    }
    if (repeatInterval.compareTo(Duration.ofSeconds(1)) < 0
        || repeatInterval.compareTo(Duration.ofHours(1)) > 0) {
      mistakes.add(
          "repeat-interval is " + repeatInterval.toMillis() + " ms, but must be 1 s to 1 h");
    }
    return mistakes;
  }

  /// Creates nothing, so that a full disk is no mistake.
  private static boolean canCreateFilesIn(Path directory) {
    Path parent = directory.getParent();
    return (Files.exists(directory) || parent == null)
        ? Files.isDirectory(directory) && Files.isWritable(directory)
        : canCreateFilesIn(parent);
  }
}
