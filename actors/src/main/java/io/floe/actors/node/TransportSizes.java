package io.floe.actors.node;

import static io.floe.transport.TransportSettings.MTU_ALIGNMENT;
import static io.floe.transport.TransportSettings.MTU_BYTES_MAX;
import static io.floe.transport.TransportSettings.MTU_BYTES_MIN;
import static io.floe.transport.TransportSettings.RECEIVE_WINDOW_BYTES_MAX;
import static io.floe.transport.TransportSettings.RECEIVE_WINDOW_BYTES_MIN;
import static io.floe.transport.TransportSettings.TERM_BYTES_MAX;
import static io.floe.transport.TransportSettings.TERM_BYTES_MIN;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.model.InvalidSettingsException;
import io.floe.transport.TransportSettings;
import java.util.ArrayList;
import java.util.List;

/// The MTU, window and term lengths under `floe.replication`.
record TransportSizes(
    int mtuBytes, int loopbackMtuBytes, int receiveWindowBytes, int termBytes, int acksTermBytes) {

  /// @throws InvalidSettingsException with all mistakes together
  static TransportSizes of(Config replication) {
    List<String> mistakes = new ArrayList<>();
    TransportSizes sizes =
        new TransportSizes(
            mtu(replication, "mtu", mistakes),
            mtu(replication, "loopback-mtu", mistakes),
            bytes(
                replication,
                "receive-window",
                RECEIVE_WINDOW_BYTES_MIN,
                RECEIVE_WINDOW_BYTES_MAX,
                mistakes),
            term(replication, "term-length", mistakes),
            term(replication, "acks-term-length", mistakes));
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException("floe.replication", mistakes);
    }
    return sizes;
  }

  TransportSettings.Builder applyTo(TransportSettings.Builder settings) {
    return settings
        .mtuBytes(mtuBytes)
        .loopbackMtuBytes(loopbackMtuBytes)
        .receiveWindowBytes(receiveWindowBytes)
        .termBytes(termBytes)
        .acksTermBytes(acksTermBytes);
  }

  private static int mtu(Config config, String key, List<String> mistakes) {
    int bytes = bytes(config, key, MTU_BYTES_MIN, MTU_BYTES_MAX, mistakes);
    if (bytes % MTU_ALIGNMENT != 0) {
      mistakes.add(
          "%s is %d bytes, must be a multiple of %d, such as %d"
              .formatted(key, bytes, MTU_ALIGNMENT, bytes - bytes % MTU_ALIGNMENT));
    }
    return bytes;
  }

  private static int term(Config config, String key, List<String> mistakes) {
    int bytes = bytes(config, key, TERM_BYTES_MIN, TERM_BYTES_MAX, mistakes);
    if (Integer.bitCount(bytes) != 1) {
      mistakes.add(key + " is " + bytes + " bytes, must be a power of two, such as 4 MiB");
    }
    return bytes;
  }

  private static int bytes(Config config, String key, int min, int max, List<String> mistakes) {
    try {
      long bytes = config.getBytes(key);
      if (bytes >= min && bytes <= max) {
        return (int) bytes;
      }
      mistakes.add(key + " is " + bytes + " bytes, must be " + min + " to " + max);
    } catch (ConfigException e) {
      mistakes.add(key + ": " + e.getMessage());
    }
    return min;
  }
}
