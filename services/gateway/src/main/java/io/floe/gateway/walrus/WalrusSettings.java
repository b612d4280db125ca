package io.floe.gateway.walrus;

import com.typesafe.config.Config;
import io.floe.gateway.settings.SettingsReader;
import io.floe.model.metadata.MetadataLimits;
import java.time.Duration;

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
    return new Reader(config).read();
  }

  /// Whether there is to be a listener.
  public boolean isOn() {
    return !listen.isEmpty();
  }

  private static final class Reader extends SettingsReader {
    Reader(Config root) {
      super(root, "floe.walrus");
    }

    WalrusSettings read() {
      WalrusSettings settings =
          new WalrusSettings(
              value("listen", config::getString, ""),
              (int) longNumber("connections-max", 1, 100_000),
              duration("idle-timeout", Duration.ofSeconds(1), Duration.ofDays(20)),
              duration("transfer-timeout", Duration.ofMillis(100), Duration.ofDays(1)),
              duration("command-timeout", Duration.ofMillis(100), Duration.ofMinutes(10)),
              duration("receipt-grace", Duration.ZERO, Duration.ofSeconds(10)),
              longNumber("segment-records", 1, Long.MAX_VALUE),
              (int) longNumber("replication-factor", 1, MetadataLimits.REPLICATION_FACTOR_MAX));
      requireNoMistakes();
      return settings;
    }
  }
}
