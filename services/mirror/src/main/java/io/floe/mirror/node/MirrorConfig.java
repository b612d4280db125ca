package io.floe.mirror.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.mirror.source.SourceProfiles;
import io.floe.model.InvalidSettingsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The settings in `floe.mirror`, which `reference.conf` explains.
///
/// @param replicationFactor of mirrored topics
record MirrorConfig(
    SourceProfiles profiles, long bufferBytes, Duration syncInterval, int replicationFactor) {
  private static final String PATH = "floe.mirror";
  private static final String FACTOR = "floe.gateway.default-replication-factor";

  /// Errors: [InvalidSettingsException] with all mistakes together.
  static MirrorConfig of(Config whole) {
    try {
      Config config = whole.getConfig(PATH);
      List<String> mistakes = new ArrayList<>();
      long bufferBytes = config.getBytes("buffer-bytes");
      if (bufferBytes < 1 << 20) {
        mistakes.add("buffer-bytes is " + bufferBytes + ", must be at least 1 MiB");
      }
      Duration interval = config.getDuration("sync-interval");
      if (interval.compareTo(Duration.ofMillis(100)) < 0
          || interval.compareTo(Duration.ofHours(1)) > 0) {
        mistakes.add("sync-interval is " + interval + ", must be from 100 ms to 1 h");
      }
      String directory = config.getString("profiles-dir");
      if (!directory.isEmpty() && !Files.isDirectory(Path.of(directory))) {
        mistakes.add("profiles-dir is " + directory + ", which is no directory");
      }
      if (!mistakes.isEmpty()) {
        throw new InvalidSettingsException(PATH, mistakes);
      }
      SourceProfiles profiles = new SourceProfiles(directory.isEmpty() ? null : Path.of(directory));
      return new MirrorConfig(profiles, bufferBytes, interval, whole.getInt(FACTOR));
    } catch (ConfigException | InvalidPathException e) {
      throw new InvalidSettingsException(PATH, List.of(String.valueOf(e.getMessage())));
    }
  }
}
