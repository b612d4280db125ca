package io.floe.gateway.walrus;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.MetadataLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The settings of the Walrus listener. Meanings, units, defaults and reasons stand in
/// `reference.conf`, under `floe.walrus`.
///
/// Errors: [#of] throws `IllegalArgumentException` with all mistakes together.
public record WalrusSettings(
    String listen,
    int connectionsMax,
    Duration idleTimeout,
    Duration transferTimeout,
    Duration commandTimeout,
    Duration receiptGrace,
    long segmentRecords,
    int replicationFactor) {

  /// Reads `floe.walrus` of a resolved configuration.
  public static WalrusSettings of(Config config) {
    return new Reader(config.getConfig("floe.walrus")).read();
  }

  /// Whether there is to be a listener.
  public boolean isOn() {
    return !listen.isEmpty();
  }

  private static final class Reader {
    private final Config config;
    private final List<String> mistakes = new ArrayList<>();

    Reader(Config config) {
      this.config = config;
    }

    WalrusSettings read() {
      WalrusSettings settings =
          new WalrusSettings(
              text("listen"),
              (int) number("connections-max", 1, 100_000),
              duration("idle-timeout", Duration.ofSeconds(1), Duration.ofDays(20)),
              duration("transfer-timeout", Duration.ofMillis(100), Duration.ofDays(1)),
              duration("command-timeout", Duration.ofMillis(100), Duration.ofMinutes(10)),
              duration("receipt-grace", Duration.ZERO, Duration.ofSeconds(10)),
              number("segment-records", 1, Long.MAX_VALUE),
              (int) number("replication-factor", 1, MetadataLimits.REPLICATION_FACTOR_MAX));
      if (!mistakes.isEmpty()) {
        throw new InvalidSettingsException("floe.walrus", mistakes);
      }
      return settings;
    }

    private String text(String name) {
      try {
        return config.getString(name);
      } catch (ConfigException e) {
        mistakes.add(name + ": " + e.getMessage());
        return "";
      }
    }

    private long number(String name, long min, long max) {
      try {
        long value = config.getLong(name);
        if (value < min || value > max) {
          mistakes.add(name + " is " + value + ", not from " + min + " to " + max);
        }
        return value;
      } catch (ConfigException e) {
        mistakes.add(name + ": " + e.getMessage());
        return min;
      }
    }

    private Duration duration(String name, Duration min, Duration max) {
      try {
        Duration value = config.getDuration(name);
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
          mistakes.add(name + " is " + value + ", not from " + min + " to " + max);
        }
        return value;
      } catch (ConfigException e) {
        mistakes.add(name + ": " + e.getMessage());
        return min;
      }
    }
  }
}
