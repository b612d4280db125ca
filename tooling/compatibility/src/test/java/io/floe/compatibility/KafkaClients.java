package io.floe.compatibility;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Kafka's own clients for one cluster.
final class KafkaClients implements AutoCloseable {
  private final Map<String, Object> common;
  private final Admin admin;

  KafkaClients(String bootstrap) {
    common = Map.of("bootstrap.servers", bootstrap, "retry.backoff.ms", 20);
    admin = Admin.create(common);
  }

  Admin admin() {
    return admin;
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(
        with(settings), new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    Map<String, Object> all = with(settings);
    all.put("enable.auto.commit", false);
    all.put("allow.auto.create.topics", false);
    all.put("auto.offset.reset", "earliest");
    all.put("fetch.max.wait.ms", 50);
    return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /// A subscribed member of a share group, which acknowledges each record explicitly.
  KafkaShareConsumer<byte[], byte[]> shareConsumer(String group, String topic) {
    Map<String, Object> all =
        with(
            Map.of(
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                50));
    var consumer =
        new KafkaShareConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  /// Subscribes, and returns when the consumer has partitions.
  static void join(KafkaConsumer<byte[], byte[]> consumer, String topic) throws Exception {
    consumer.subscribe(List.of(topic));
    Await.until(
        "an assignment",
        () -> consumer.poll(Duration.ofMillis(50)),
        _ -> !consumer.assignment().isEmpty());
  }

  private Map<String, Object> with(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(common);
    all.putAll(settings);
    return all;
  }

  TopicDescription describe(String topic) throws Exception {
    return Await.result(admin.describeTopics(List.of(topic)).allTopicNames())
        .values()
        .iterator()
        .next();
  }

  /// The address of the leader of partition 0.
  String leader(String topic) throws Exception {
    return address(
        Await.until(
            "a leader of " + topic,
            () -> describe(topic).partitions().getFirst().leader(),
            node -> node != null && !node.isEmpty()));
  }

  Config configs(ConfigResource resource) throws Exception {
    return Await.result(admin.describeConfigs(List.of(resource)).all()).values().iterator().next();
  }

  /// The value of a config; empty when there is none.
  String config(ConfigResource resource, String name) throws Exception {
    ConfigEntry entry = configs(resource).get(name);
    return entry == null || entry.value() == null ? "" : entry.value();
  }

  void alter(ConfigResource resource, AlterConfigOp.OpType operation, String name, String value)
      throws Exception {
    AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), operation);
    Await.result(admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
  }

  /// Has a node verify its sealed replicas of `topic` (`*` for all), and returns the report.
  List<String> verify(int node, String token, String topic) throws Exception {
    alter(broker(node), AlterConfigOp.OpType.APPEND, "floe.verify", token + ":" + topic);
    return Await.until(
            "the verification on node " + node,
            () -> config(broker(node), "floe.verify.report"),
            report -> report.contains("run\t" + token + "\tdone\t"))
        .lines()
        .filter(line -> line.contains("\t" + token + "\t"))
        .toList();
  }

  static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  /// The broker without a name.
  static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  static ConfigResource broker(int node) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
  }

  static ConfigResource group(String name) {
    return new ConfigResource(ConfigResource.Type.GROUP, name);
  }

  private static String address(Node node) {
    return node.host() + ":" + node.port();
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
