package io.floe.actors.compaction;

import com.typesafe.config.Config;
import java.time.Duration;

/// The section `floe.compaction`, whose ranges `NodeSettingsCheck` checks.
public record CompactionSettings(Duration checkInterval, long bytesPerSecond, long reserveBytes) {
  public static CompactionSettings of(Config config) {
    Config section = config.getConfig("floe.compaction");
    return new CompactionSettings(
        section.getDuration("check-interval"),
        section.getBytes("rate"),
        section.getBytes("disk-reserve"));
  }
}
