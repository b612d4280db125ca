package io.floe.gateway.kafka.admin;

import com.typesafe.config.Config;
import io.floe.api.log.MetadataView;
import io.floe.api.transaction.TransactionConfig;
import io.floe.gateway.kafka.admin.ConfigEntries.Described;
import io.floe.gateway.network.Listener;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchReader;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;

/// What this node shows of its settings to tools that ask for a broker's configs: those that have a
/// Kafka name, under that name. [BrokerConfigChanges] changes those that are not read-only.
public final class BrokerConfigs {
  private final MetadataView log;
  private final List<Entry> entries;
  private final TransactionConfig transactions;
  private final Config compaction;
  private final int batchBytesMax;

  /// A setting that is fixed at the node's start.
  private record Entry(String name, String value, ConfigType type, String describe) {
    Described described() {
      ConfigLayer layer = new ConfigLayer(name, value, ConfigLayer.Source.FILE);
      return new Described(name, value, type, true, List.of(layer), describe);
    }
  }

  public BrokerConfigs(MetadataView log, GatewaySettings settings, TransactionConfig transactions) {
    this.log = log;
    this.transactions = transactions;
    compaction = settings.compaction();
    batchBytesMax = Math.min(settings.batchBytesMax(), TopicConfigs.BATCH_BYTES_MAX);
    entries =
        List.of(
            new Entry(
                "auto.create.topics.enable",
                Boolean.toString(settings.isAutoCreateTopics()),
                ConfigType.BOOLEAN,
                "Whether topics are created by being used (floe.gateway.auto-create-topics)."),
            new Entry(
                "connections.max.idle.ms",
                Long.toString(settings.network().idleTimeout().toMillis()),
                ConfigType.LONG,
                "When an idle connection is closed (floe.gateway.idle-timeout)."),
            number(
                "default.replication.factor",
                settings.defaultReplicationFactor(),
                "The default replication factor of new topics (floe.gateway.default-replication-factor)."),
            new Entry(
                "delete.topic.enable",
                "true",
                ConfigType.BOOLEAN,
                "Topics can be deleted. User interfaces look here before they offer it."),
            new Entry(
                "inter.broker.protocol.version",
                AppInfoParser.getVersion(),
                ConfigType.STRING,
                "Level of the Kafka protocol that clients are offered, for tools that go by it;"
                    + " nodes have a protocol of their own."),
            new Entry(
                "listeners",
                join(settings.listeners(), each -> each.name() + "://" + each.bind()),
                ConfigType.LIST,
                "Where the node listens (floe.gateway.listen-host, listen-port, listeners)."),
            new Entry(
                "listener.security.protocol.map",
                join(
                    settings.listeners(),
                    each ->
                        each.name() + ":" + Listener.protocolOf(settings.securityOf(each.name()))),
                ConfigType.STRING,
                "The security protocol of each listener."),
            number(
                "max.incremental.fetch.session.cache.slots",
                settings.fetchSessions().slots(),
                "Fetch sessions that are kept (floe.gateway.fetch-session-slots)."),
            number(
                "fetch.max.bytes",
                settings.fetchBytesMax(),
                "Bound on the records of one fetch answer (floe.gateway.fetch-bytes-max)."),
            number(
                "max.connections",
                settings.network().connectionsMax(),
                "Open connections (floe.gateway.connections-max)."),
            number(
                "max.connections.per.ip",
                settings.network().connectionsPerAddressMax(),
                "Open connections from one address (floe.gateway.connections-per-address-max)."),
            number(
                "num.network.threads",
                settings.network().networkThreads(),
                "Threads that read and send (floe.gateway.network-threads)."),
            number(
                "num.partitions",
                settings.defaultPartitions(),
                "Partitions of a topic that does not say (floe.gateway.default-partitions)."),
            number(
                "socket.request.max.bytes",
                settings.network().requestBytesMax(),
                "Largest request with records (floe.gateway.request-bytes-max). Other requests are"
                    + " also limited by floe.gateway.other-request-bytes-max."));
  }

  /// What a topic gets that sets nothing itself.
  private List<Described> ofTopics(MetadataState state) {
    List<Described> entries = new ArrayList<>();
    Map<String, String> defaults = state.topicDefaults();
    for (TopicConfig config : TopicConfigRules.at(state.featureLevel()).shown(defaults)) {
      List<ConfigLayer> layers = state.brokerSettings().defaultLayers(config);
      if (layers.size() == 1 && !isBrokerConfig(config)) {
        continue;
      }
      String name = TopicDefaultNames.brokerName(config);
      String documentation =
          "Default of the topic config " + config.name() + ". " + config.describe();
      entries.add(
          new Described(
              name,
              inEffect(config, config.valueIn(defaults)),
              ConfigEntries.typeOf(config),
              !state.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS),
              layers,
              documentation));
      for (ConfigLayer layer : layers) {
        if (!layer.name().equals(name)) {
          entries.add(
              new Described(
                  layer.name(),
                  layer.value(),
                  ConfigType.INT,
                  true,
                  List.of(layer),
                  documentation));
        }
      }
    }
    return entries;
  }

  /// Kafka has no default for these, so a tool that copies broker configs must not see them.
  private static boolean isBrokerConfig(TopicConfig config) {
    return !config.name().startsWith("remote.") && !config.name().endsWith(".throttled.replicas");
  }

  /// Clients size their batches by these values, so they are reported within the node's limits.
  private String inEffect(TopicConfig config, String value) {
    String name = config.name();
    if (name.equals(TopicConfigs.MAX_MESSAGE_BYTES.name())) {
      return Long.toString(Math.min(Long.parseLong(value), batchBytesMax));
    }
    if (name.equals(TopicConfigs.MAX_DECOMPRESSED_MESSAGE_BYTES.name())) {
      return Long.toString(Math.min(Long.parseLong(value), BatchReader.DECOMPRESSED_BYTES_MAX));
    }
    return name.equals(TopicConfigs.SEGMENT_MS.name())
        ? Long.toString(Math.max(Long.parseLong(value), TopicConfigs.SEGMENT_AGE_MILLIS_MIN))
        : value;
  }

  private List<Described> perNode(MetadataState state) {
    if (!state.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS)) {
      return List.of();
    }
    return BrokerSettingRules.PER_NODE.stream()
        .map(each -> dynamic(each, state.brokerSettings().layers(log.nodeId(), each)))
        // Cruise Control waits for a throttle that it has deleted to disappear.
        .filter(described -> described.layers().size() > 1)
        .toList();
  }

  private static Described dynamic(TopicConfig config, List<ConfigLayer> layers) {
    ConfigLayer inForce = layers.getFirst();
    return new Described(
        inForce.name(),
        inForce.value(),
        ConfigEntries.typeOf(config),
        false,
        layers,
        config.describe());
  }

  private List<Entry> ofCleaner() {
    return List.of(
        new Entry(
            "log.cleaner.backoff.ms",
            Long.toString(compaction.getDuration("floe.compaction.check-interval").toMillis()),
            ConfigType.LONG,
            "How often partitions are checked for compaction (floe.compaction.check-interval)."),
        new Entry(
            "log.cleaner.enable",
            Boolean.toString(log.metadata().featureLevel().isAtLeast(FeatureLevel.COMPACTION)),
            ConfigType.BOOLEAN,
            "Whether topics are compacted, which depends on the cluster's feature level."),
        new Entry(
            "log.cleaner.io.max.bytes.per.second",
            Long.toString(compaction.getBytes("floe.compaction.rate")),
            ConfigType.DOUBLE,
            "Bytes per second that compaction reads and writes (floe.compaction.rate)."),
        number("log.cleaner.threads", 1, "A node runs one compaction pass at a time."));
  }

  /// @param topic null until the first transaction; from then on its own shape counts
  private List<Entry> ofTransactions(@Nullable TopicRecord topic) {
    return List.of(
        number(
            "transaction.max.timeout.ms",
            transactions.timeoutMillisMax(),
            "The longest timeout of a transaction (floe.transactions.max-timeout)."),
        number(
            "transaction.state.log.num.partitions",
            topic == null ? transactions.partitions() : topic.partitions().size(),
            "Partitions of __transaction_state (floe.transactions.partitions)."),
        number(
            "transaction.state.log.replication.factor",
            topic == null ? transactions.replicationFactor() : topic.replicationFactor(),
            "Replication factor of __transaction_state (floe.transactions.replication-factor)."),
        new Entry(
            "transactional.id.expiration.ms",
            Long.toString(transactions.idExpirationMillis()),
            ConfigType.LONG,
            "When an idle transactional id is forgotten (floe.transactions.id-expiration)."));
  }

  /// Who this node is, by its record in the metadata.
  private static List<Entry> ofNode(MetadataView log) {
    String id = log.nodeId().toString();
    List<Entry> entries =
        new ArrayList<>(
            List.of(
                new Entry("broker.id", id, ConfigType.INT, "Number of the node (--node-id)."),
                new Entry("node.id", id, ConfigType.INT, "Number of the node (--node-id).")));
    NodeRecord node = log.metadata().node(log.nodeId());
    if (node != null) {
      entries.add(
          new Entry(
              "advertised.listeners",
              join(node.kafkaEndpoints(), KafkaEndpoint::toString),
              ConfigType.LIST,
              "Where clients connect (floe.gateway.advertised-host, advertised-port, listeners)."));
      if (node.rack() != null) {
        entries.add(
            new Entry(
                "broker.rack", node.rack(), ConfigType.STRING, "Failure domain (floe.node.rack)."));
      }
    }
    return entries;
  }

  private static <T> String join(List<T> items, Function<T, String> text) {
    return items.stream().map(text).collect(Collectors.joining(","));
  }

  private static Entry number(String name, int value, String describe) {
    return new Entry(name, Integer.toString(value), ConfigType.INT, describe);
  }

  /// In the order of their names.
  List<Described> ofThisNode() {
    MetadataState state = log.metadata();
    List<Entry> fixed = new ArrayList<>(entries);
    fixed.addAll(ofCleaner());
    fixed.addAll(ofNode(log));
    if (state.featureLevel().isAtLeast(FeatureLevel.TRANSACTIONS)) {
      fixed.addAll(ofTransactions(state.topic(TopicId.TRANSACTION_STATE)));
    }
    List<Described> all = new ArrayList<>(ofTopics(state));
    all.addAll(perNode(state));
    fixed.forEach(entry -> all.add(entry.described()));
    all.sort(Comparator.comparing(Described::name));
    return all;
  }

  /// As in Kafka, only what was set at run time for the whole cluster.
  List<Described> ofCluster() {
    List<Described> all = new ArrayList<>();
    log.metadata()
        .brokerSettings()
        .cluster()
        .forEach(
            (name, value) ->
                all.add(
                    dynamic(
                        Objects.requireNonNull(BrokerSettingRules.definition(name)),
                        List.of(new ConfigLayer(name, value, ConfigLayer.Source.CLUSTER)))));
    return all;
  }
}
