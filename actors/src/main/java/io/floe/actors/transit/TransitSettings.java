package io.floe.actors.transit;

import com.typesafe.config.Config;
import java.time.Duration;

/// The section `floe.tiering.transit`, whose ranges `NodeSettingsCheck` checks.
public record TransitSettings(Duration linger, Duration putTimeout, long bufferBytes) {

  public static TransitSettings of(Config config) {
    Config section = config.getConfig("floe.tiering.transit");
    return new TransitSettings(
        section.getDuration("linger"),
        section.getDuration("put-timeout"),
        section.getBytes("buffer-bytes"));
  }
}
