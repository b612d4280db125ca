package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.actors.replication.ScrubSettings;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.transport.Authentication;
import io.floe.transport.DataAddress;
import io.floe.transport.TransportSettings;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings under `floe.replication`.
///
/// @param keys null without authentication
/// @param directory of the media driver; null: the transport chooses
record DataPlaneSettings(
    @Nullable DataKeyFile keys,
    @Nullable Path directory,
    TransportSizes sizes,
    Duration peerTimeout,
    Duration idlePauseMax,
    boolean usesOffload,
    Duration goneAfter,
    long repairBytesPerSecond,
    Duration scrubInterval,
    long scrubBytesPerSecond) {

  /// Name in the data directory of the file that remembers what was verified.
  private static final String SCRUB_FILE = "scrubbed";

  /// Reads them.
  ///
  /// @throws IllegalArgumentException with what is wrong
  static DataPlaneSettings of(Config config) {
    String directory = config.getString("directory");
    return new DataPlaneSettings(
        keys(config.getString("authentication"), config.getString("key-file")),
        directory.isEmpty() ? null : Path.of(directory),
        TransportSizes.of(config),
        config.getDuration("peer-timeout"),
        config.getDuration("idle-pause-max"),
        config.getBoolean("udp-offload"),
        config.getDuration("gone-after"),
        config.getBytes("repair-rate"),
        config.getDuration("scrub-interval"),
        config.getBytes("scrub-rate"));
  }

  ScrubSettings scrub(Path dataDir) {
    return new ScrubSettings(
        scrubInterval, scrubBytesPerSecond, repairBytesPerSecond, dataDir.resolve(SCRUB_FILE));
  }

  private static @Nullable DataKeyFile keys(String name, String keyFile) {
    if (name.equals("none")) {
      return null;
    }
    if (keyFile.isEmpty()) {
      throw new IllegalArgumentException(
          "floe.replication.authentication = " + name + " needs floe.replication.key-file");
    }
    return switch (name) {
      case "hmac-sha256" -> new DataKeyFile(Path.of(keyFile), Authentication::hmacSha256);
      case "aes-gcm" -> new DataKeyFile(Path.of(keyFile), Authentication::aesGcm);
      default ->
          throw new IllegalArgumentException(
              "floe.replication.authentication is \""
                  + name
                  + "\" and must be none, hmac-sha256 or aes-gcm");
    };
  }

  TransportSettings transport(
      NodeId node, String clusterId, ProcessIncarnation process, HostPort bind, int peers) {
    DataAddress address = new DataAddress(bind.host(), bind.port());
    return sizes
        .applyTo(TransportSettings.builder(node, clusterId, process, address))
        .peersExpected(peers)
        .authentication(keys == null ? Authentication.none() : keys.atStart())
        .directory(directory)
        .peerTimeout(peerTimeout)
        .idlePauseMax(idlePauseMax)
        .usesOffload(usesOffload)
        .build();
  }
}
