package io.floe.http.listener;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;

/// What clients may take from the listener. `reference.conf` describes each limit.
public record Limits(
    int connectionsMax,
    int requestsMax,
    int headerBytesMax,
    int bodyBytesMax,
    int requestMemoryBytes,
    Duration receiveTimeout,
    Duration sendTimeout,
    Duration idleTimeout) {
  /// Scrapes in progress. They have their own limit, so that a busy API does not hide a node.
  static final int SCRAPES_MAX = 4;

  private static final int CONNECTIONS_MIN = 16;
  private static final int BYTES_MIN = 1 << 10;
  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final int BYTES_MAX = 1 << 30;
  private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  /// Reads the section `floe.http`. Adds what is wrong to `mistakes`, each beginning with its key.
  public static Limits read(Config section, List<String> mistakes) {
    Limits limits =
        new Limits(
            section.getInt("connections-max"),
            section.getInt("requests-max"),
            bytes(section, "header-bytes-max", HEADER_BYTES_MAX, mistakes),
            bytes(section, "body-bytes-max", BYTES_MAX, mistakes),
            bytes(section, "request-memory", BYTES_MAX, mistakes),
            timeout(section, "receive-timeout", mistakes),
            timeout(section, "send-timeout", mistakes),
            timeout(section, "idle-timeout", mistakes));
    if (limits.connectionsMax < CONNECTIONS_MIN) {
      mistakes.add(
          "connections-max is " + limits.connectionsMax + ", must be at least " + CONNECTIONS_MIN);
    } else if (limits.requestsMax < 1 || limits.requestsMax > limits.connectionsMax / 2) {
      mistakes.add(
          "requests-max is %d, must be from 1 to half of connections-max (%d)"
              .formatted(limits.requestsMax, limits.connectionsMax));
    }
    if (limits.requestMemoryBytes < limits.bodyBytesMax) {
      mistakes.add(
          "request-memory is %d bytes, must be at least body-bytes-max (%d)"
              .formatted(limits.requestMemoryBytes, limits.bodyBytesMax));
    }
    return limits;
  }

  private static int bytes(Config section, String key, int max, List<String> mistakes) {
    long bytes = section.getBytes(key);
    if (bytes < BYTES_MIN || bytes > max) {
      mistakes.add("%s is %d bytes, must be from %d to %d".formatted(key, bytes, BYTES_MIN, max));
    }
    return Math.clamp(bytes, BYTES_MIN, max);
  }

  private static Duration timeout(Config section, String key, List<String> mistakes) {
    Duration timeout = section.getDuration(key);
    if (timeout.toMillis() < 1 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      mistakes.add(key + " is " + section.getString(key) + ", must be from 1 ms to 1 day");
    }
    return timeout;
  }
}
