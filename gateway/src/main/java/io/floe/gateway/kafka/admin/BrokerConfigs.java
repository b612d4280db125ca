package io.floe.gateway.kafka.admin;

import com.typesafe.config.Config;
import io.floe.api.log.MetadataView;
import io.floe.api.transaction.TransactionConfig;
import io.floe.gateway.network.Listener;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.utils.AppInfoParser;

/// What this node shows of its settings to tools that ask for a broker's configs: those that have a
/// Kafka name, under that name. To look at only; they are set in the node's configuration.
public final class BrokerConfigs {
  private final MetadataView log;
  private final List<Entry> entries;
  private final TransactionConfig transactions;
  private final Config compaction;

  /// One setting.
  record Entry(String name, String value, ConfigType type, String describe) {}

  public BrokerConfigs(MetadataView log, GatewaySettings settings, TransactionConfig transactions) {
    this.log = log;
    this.transactions = transactions;
    compaction = settings.compaction();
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
                "message.max.bytes",
                settings.batchBytesMax(),
                "Largest batch of any topic (floe.gateway.batch-bytes-max)."),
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
                "Largest request (floe.gateway.request-bytes-max)."));
  }

  /// Defaults of topics, and the names under which Kafka has them among a broker's settings.
  private static final Map<String, String> BROKER_NAME_OF =
      Map.ofEntries(
          Map.entry("cleanup.policy", "log.cleanup.policy"),
          Map.entry("compression.gzip.level", "compression.gzip.level"),
          Map.entry("compression.lz4.level", "compression.lz4.level"),
          Map.entry("compression.type", "compression.type"),
          Map.entry("compression.zstd.level", "compression.zstd.level"),
          Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
          Map.entry("flush.messages", "log.flush.interval.messages"),
          Map.entry("flush.ms", "log.flush.interval.ms"),
          Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
          Map.entry("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
          Map.entry("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
          Map.entry("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
          Map.entry("message.timestamp.type", "log.message.timestamp.type"),
          Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
          Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
          Map.entry("min.insync.replicas", "min.insync.replicas"),
          Map.entry("retention.bytes", "log.retention.bytes"),
          Map.entry("retention.ms", "log.retention.ms"),
          Map.entry("segment.bytes", "log.segment.bytes"),
          Map.entry("segment.ms", "log.roll.ms"),
          Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"));

  /// What a topic gets that does not say.
  private List<Entry> ofTopics() {
    List<Entry> entries = new ArrayList<>();
    for (TopicConfig config : TopicConfigRules.at(log.metadata().featureLevel()).all()) {
      String name = BROKER_NAME_OF.get(config.name());
      if (name != null) {
        entries.add(
            new Entry(
                name,
                config.defaultValue(),
                ConfigRequests.type(config.type()),
                "Default of the topic config " + config.name() + ". " + config.describe()));
      }
    }
    return entries;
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

  private List<Entry> ofTransactions() {
    return List.of(
        number(
            "transaction.max.timeout.ms",
            transactions.timeoutMillisMax(),
            "The longest timeout of a transaction (floe.transactions.max-timeout)."),
        number(
            "transaction.state.log.num.partitions",
            transactions.partitions(),
            "Partitions of __transaction_state (floe.transactions.partitions)."),
        number(
            "transaction.state.log.replication.factor",
            transactions.replicationFactor(),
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
  List<Entry> all() {
    List<Entry> all = new ArrayList<>(entries);
    all.addAll(ofTopics());
    all.addAll(ofCleaner());
    all.addAll(ofNode(log));
    if (log.metadata().featureLevel().isAtLeast(FeatureLevel.TRANSACTIONS)) {
      all.addAll(ofTransactions());
    }
    all.sort(Comparator.comparing(Entry::name));
    return all;
  }
}
