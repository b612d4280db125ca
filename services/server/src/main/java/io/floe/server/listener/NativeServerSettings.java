package io.floe.server.listener;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.api.spi.AdvertisedAddress;
import io.floe.model.InvalidSettingsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The listener's settings, from `floe.native`; meanings, units and reasons stand in
/// `reference.conf`.
///
/// Errors: `IllegalArgumentException` with all mistakes together.
public record NativeServerSettings(
    AdvertisedAddress advertised,
    int connectionsMax,
    int requestsMax,
    int awaitsMax,
    int frameBytesMax,
    int batchBytesMax,
    int fetchBytesMax,
    long connectionBytesMax,
    long requestMemoryBytes,
    Duration receiveTimeout,
    Duration sendTimeout,
    Duration idleTimeout,
    Duration shutdownTimeout) {
  /// Where the settings are.
  public static final String CONFIG_PATH = "floe.native";

  private static final int BYTES_MIN = 1 << 10;

  /// Head and partition of a produce.
  private static final int PRODUCE_OVERHEAD_BYTES = 64;

  public NativeServerSettings {
    List<String> mistakes = new ArrayList<>();
    atLeast(mistakes, "connections-max", connectionsMax, 1);
    atLeast(mistakes, "requests-max", requestsMax, 1);
    atLeast(mistakes, "awaits-max", awaitsMax, 0);
    atLeast(mistakes, "batch-bytes-max", batchBytesMax, BYTES_MIN);
    atLeast(mistakes, "fetch-bytes-max", fetchBytesMax, BYTES_MIN);
    atLeast(mistakes, "connection-bytes-max", connectionBytesMax, BYTES_MIN);
    atLeast(mistakes, "request-memory", requestMemoryBytes, BYTES_MIN);
    if (frameBytesMax < (long) batchBytesMax + PRODUCE_OVERHEAD_BYTES) {
      mistakes.add(
          "frame-bytes-max "
              + frameBytesMax
              + " has no room for a batch (batch-bytes-max "
              + batchBytesMax
              + " and "
              + PRODUCE_OVERHEAD_BYTES
              + ")");
    }
    positive(mistakes, "receive-timeout", receiveTimeout);
    positive(mistakes, "send-timeout", sendTimeout);
    positive(mistakes, "idle-timeout", idleTimeout);
    positive(mistakes, "shutdown-timeout", shutdownTimeout);
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException(CONFIG_PATH, mistakes);
    }
  }

  private static void atLeast(List<String> mistakes, String key, long value, long min) {
    if (value < min) {
      mistakes.add(key + " is " + value + ", must be at least " + min);
    }
  }

  private static void positive(List<String> mistakes, String key, Duration value) {
    if (value.isZero() || value.isNegative()) {
      mistakes.add(key + " is " + value + ", must be positive");
    }
  }

  /// Reads `floe.native` of a resolved configuration.
  public static NativeServerSettings of(Config whole) {
    try {
      Config config = whole.getConfig(CONFIG_PATH);
      List<String> mistakes = new ArrayList<>();
      AdvertisedAddress advertised = AdvertisedAddress.readAllowingWildcard(config, mistakes);
      if (!mistakes.isEmpty()) {
        throw new InvalidSettingsException(CONFIG_PATH, mistakes);
      }
      return new NativeServerSettings(
          advertised,
          config.getInt("connections-max"),
          config.getInt("requests-max"),
          config.getInt("awaits-max"),
          intBytes(config, "frame-bytes-max"),
          intBytes(config, "batch-bytes-max"),
          intBytes(config, "fetch-bytes-max"),
          config.getBytes("connection-bytes-max"),
          config.getBytes("request-memory"),
          config.getDuration("receive-timeout"),
          config.getDuration("send-timeout"),
          config.getDuration("idle-timeout"),
          config.getDuration("shutdown-timeout"));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(CONFIG_PATH + ": " + e.getMessage(), e);
    }
  }

  private static int intBytes(Config config, String key) {
    long bytes = config.getBytes(key);
    if (bytes > Integer.MAX_VALUE) {
      throw new InvalidSettingsException(
          CONFIG_PATH, List.of(key + " is " + bytes + " bytes, must be less than 2 GiB"));
    }
    return (int) bytes;
  }
}
