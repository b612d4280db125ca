package io.floe.http.login;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;

/// The section `floe.http.sessions`, which `reference.conf` describes.
public record SessionLimits(int max, int perUserMax, Duration idleTimeout, Duration lifetime) {
  private static final Duration TIME_MIN = Duration.ofSeconds(1);
  private static final Duration TIME_MAX = Duration.ofDays(365);

  /// Reads the section `floe.http`. Adds what is wrong to `mistakes`, each beginning with its key.
  public static SessionLimits read(Config section, List<String> mistakes) {
    return new SessionLimits(
        count(section, "sessions.max", mistakes),
        count(section, "sessions.per-user-max", mistakes),
        time(section, "sessions.idle-timeout", mistakes),
        time(section, "sessions.lifetime", mistakes));
  }

  private static int count(Config section, String key, List<String> mistakes) {
    int count = section.getInt(key);
    if (count < 1) {
      mistakes.add(key + " is " + count + ", must be at least 1");
    }
    return count;
  }

  private static Duration time(Config section, String key, List<String> mistakes) {
    Duration time = section.getDuration(key);
    if (time.compareTo(TIME_MIN) < 0 || time.compareTo(TIME_MAX) > 0) {
      mistakes.add(key + " is " + section.getString(key) + ", must be from 1 s to 365 days");
    }
    return time;
  }
}
