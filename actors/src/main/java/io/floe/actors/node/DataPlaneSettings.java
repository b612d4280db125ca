package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.actors.replication.ScrubSettings;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.transport.Authentication;
import io.floe.transport.DataAddress;
import io.floe.transport.TransportSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings under `floe.replication`.
///
/// @param directory of the media driver; null: the transport chooses
record DataPlaneSettings(
    Authentication authentication,
    @Nullable Path directory,
    TransportSizes sizes,
    Duration peerTimeout,
    Duration idlePauseMax,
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
        authentication(config.getString("authentication"), config.getString("key-file")),
        directory.isEmpty() ? null : Path.of(directory),
        TransportSizes.of(config),
        config.getDuration("peer-timeout"),
        config.getDuration("idle-pause-max"),
        config.getDuration("gone-after"),
        config.getBytes("repair-rate"),
        config.getDuration("scrub-interval"),
        config.getBytes("scrub-rate"));
  }

  ScrubSettings scrub(Path dataDir) {
    return new ScrubSettings(
        scrubInterval, scrubBytesPerSecond, repairBytesPerSecond, dataDir.resolve(SCRUB_FILE));
  }

  private static Authentication authentication(String name, String keyFile) {
    if (name.equals("none")) {
      return Authentication.none();
    }
    if (keyFile.isEmpty()) {
      throw new IllegalArgumentException(
          "floe.replication.authentication = " + name + " needs floe.replication.key-file");
    }
    ByteBuffer key;
    try {
      key = ByteBuffer.wrap(Files.readAllBytes(Path.of(keyFile)));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "floe.replication.key-file " + keyFile + " cannot be read: " + e.getMessage(), e);
    }
    return switch (name) {
      case "hmac-sha256" -> Authentication.hmacSha256(key);
      case "aes-gcm" -> Authentication.aesGcm(key);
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
        .authentication(authentication)
        .directory(directory)
        .peerTimeout(peerTimeout)
        .idlePauseMax(idlePauseMax)
        .build();
  }
}
