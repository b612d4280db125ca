package io.floe.gateway.settings;

import com.typesafe.config.Config;
import io.floe.api.spi.AdvertisedAddress;
import io.floe.gateway.kafka.session.FetchSessionSettings;
import io.floe.gateway.network.NetworkSettings;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.MetadataLimits;
import io.floe.security.settings.ListenerSecurity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// The gateway's settings. Meanings, units, defaults and reasons stand in `reference.conf`, under
/// `floe.gateway`.
///
/// Errors: [#of] throws `IllegalArgumentException` with all mistakes together.
///
/// @param listeners the default listener, then the named ones
/// @param security of each listener, by its name
/// @param nodeHost advertised by listeners that bind a wildcard address; empty for the machine's
///   name
/// @param leaderWaitMax the longest time that a request waits for a partition's next leader; no
///   setting changes it
/// @param compaction has `floe.compaction`, which the node checks and the gateway only shows
public record GatewaySettings(
    List<ListenerSettings> listeners,
    Map<String, ListenerSecurity> security,
    String nodeHost,
    int readThreads,
    NetworkSettings network,
    int otherRequestBytesMax,
    long responseMemoryBytes,
    int fetchBytesMax,
    Duration fetchWaitMax,
    Duration leaderWaitMax,
    FetchSessionSettings fetchSessions,
    int batchBytesMax,
    int topicNameLengthMax,
    boolean isAutoCreateTopics,
    int defaultPartitions,
    int defaultReplicationFactor,
    Config compaction) {
  private static final String SECTION = "floe.gateway";
  private static final int NETWORK_THREADS_DEFAULT_MAX = 8;
  private static final Duration LEADER_WAIT_MAX = Duration.ofSeconds(1);

  /// Reads `floe.gateway` of a resolved configuration.
  public static GatewaySettings of(Config config) {
    return of(config, true);
  }

  /// As [#of(Config)]. Listeners that are off have no security.
  public static GatewaySettings of(Config config, boolean isOn) {
    return new Reader(config).read(AdvertisedAddress.nodeHost(config), isOn);
  }

  public ListenerSecurity securityOf(String listener) {
    return Objects.requireNonNull(security.get(listener), listener);
  }

  private static final class Reader extends SettingsReader {
    private final Config root;

    Reader(Config root) {
      super(root, SECTION);
      this.root = root;
    }

    GatewaySettings read(String nodeHost, boolean isOn) {
      int processors = Runtime.getRuntime().availableProcessors();
      int requestBytesMax = bytes("request-bytes-max", 1 << 10, 1 << 30);
      int batchBytesMax = bytes("batch-bytes-max", 1 << 10, 1 << 30);
      if (batchBytesMax > requestBytesMax) {
        mistakes.add(
            "batch-bytes-max "
                + batchBytesMax
                + " does not fit in a request (request-bytes-max "
                + requestBytesMax
                + ")");
      }
      NetworkSettings network =
          new NetworkSettings(
              orElse(number("network-threads", 0, 1_024), () -> defaultNetworkThreads(processors)),
              number("connections-max", 1, 1_000_000),
              number("connections-per-address-max", 1, 1_000_000),
              duration("idle-timeout", Duration.ofSeconds(1), Duration.ofDays(10)),
              duration("transfer-timeout", Duration.ofMillis(100), Duration.ofDays(1)),
              bytes("transfer-rate-min", 1, 1 << 30),
              requestBytesMax,
              longBytes("request-memory", 1 << 10, 1L << 40),
              number("in-flight-requests-max", 1, 100_000),
              longBytes("in-flight-bytes-max", 1, 1L << 40),
              bytes("send-buffer", 0, 1 << 30),
              bytes("receive-buffer", 0, 1 << 30),
              duration("shutdown-timeout", Duration.ZERO, Duration.ofMinutes(10)));
      List<ListenerSettings> listeners = ListenerSettings.readAll(config, mistakes);
      GatewaySettings settings =
          new GatewaySettings(
              listeners,
              isOn ? security(listeners) : Map.of(),
              nodeHost,
              orElse(number("read-threads", 0, 1_024), () -> Math.max(4, 2 * processors)),
              network,
              bytes("other-request-bytes-max", 1 << 10, 1 << 30),
              longBytes("response-memory", 1 << 10, 1L << 40),
              bytes("fetch-bytes-max", 1, 1 << 30),
              duration("fetch-wait-max", Duration.ZERO, Duration.ofHours(1)),
              LEADER_WAIT_MAX,
              new FetchSessionSettings(
                  number("fetch-session-slots", 0, 1_000_000),
                  number("fetch-session-partitions-max", 1, 100_000_000),
                  duration("fetch-session-eviction-age", Duration.ZERO, Duration.ofDays(1))),
              batchBytesMax,
              number("topic-name-length-max", 1, MetadataLimits.TOPIC_NAME_LENGTH_MAX),
              flag("auto-create-topics"),
              number("default-partitions", 1, MetadataLimits.TOPIC_PARTITIONS_MAX),
              number("default-replication-factor", 1, MetadataLimits.REPLICATION_FACTOR_MAX),
              root.withOnlyPath("floe.compaction"));
      requireNoMistakes();
      return settings;
    }

    private Map<String, ListenerSecurity> security(List<ListenerSettings> listeners) {
      Map<String, ListenerSecurity> byName = new HashMap<>();
      for (ListenerSettings listener : listeners) {
        try {
          byName.put(
              listener.name(),
              ListenerSecurity.of(root, listener.section(), ListenerSecurity.Protocol.KAFKA));
        } catch (InvalidSettingsException e) {
          for (String mistake :
              InvalidSettingsException.collect(
                  () -> {
                    throw e;
                  })) {
            if (!mistake.startsWith(SECTION + ".")) {
              throw e;
            }
            mistakes.add(mistake.substring(SECTION.length() + 1));
          }
        }
      }
      return Map.copyOf(byName);
    }

    private static int defaultNetworkThreads(int processors) {
      return Math.min(NETWORK_THREADS_DEFAULT_MAX, processors);
    }

    private static int orElse(int value, Supplier<Integer> other) {
      return value == 0 ? other.get() : value;
    }
  }
}
