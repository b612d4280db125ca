package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.TopicDefaultNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Reads and changes the cluster's topic defaults, with Kafka's config requests.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class TopicDefaultsAdmin {
  private final Admin admin;
  private final TopicAdmin topics;

  /// What the users' topics set themselves.
  ///
  /// @param unreadable the topics that the user may list, but whose settings it may not read
  public record TopicOverrides(
      SortedMap<String, SortedMap<String, String>> byTopic, List<String> unreadable) {}

  TopicDefaultsAdmin(Admin admin, TopicAdmin topics) {
    this.admin = admin;
    this.topics = topics;
  }

  /// The topic defaults that were set at run time, and those in force from configuration files.
  public BrokerSettings describe() {
    String action = "describe the topic defaults";
    Node node = RemoteFailures.await(action, admin.describeCluster().nodes()).iterator().next();
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
    var options = new DescribeConfigsOptions().includeSynonyms(true);
    Config config =
        RemoteFailures.await(
            action, admin.describeConfigs(List.of(broker), options).values().get(broker));
    if (defaultsFrom(config, ConfigSource.DEFAULT_CONFIG).isEmpty()) {
      throw new RemoteException(
          "cannot " + action + ": node " + node.id() + " is older than release 0.3.0",
          Kind.UNSUPPORTED);
    }
    return BrokerSettings.EMPTY
        .with(null, defaultsFrom(config, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))
        .withFileDefaults(defaultsFrom(config, ConfigSource.STATIC_BROKER_CONFIG));
  }

  private static PSortedMap<String, String> defaultsFrom(Config config, ConfigSource source) {
    SortedMap<String, String> values = new TreeMap<>();
    for (ConfigEntry entry : config.entries()) {
      for (ConfigEntry.ConfigSynonym synonym : entry.synonyms()) {
        if (synonym.source() == source && TopicDefaultNames.named(synonym.name()) != null) {
          values.put(synonym.name(), synonym.value());
        }
      }
    }
    return TreePMap.from(values);
  }

  public TopicOverrides overrides() {
    List<ConfigResource> resources =
        topics.list().stream()
            .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
            .toList();
    var overrides = new TopicOverrides(new TreeMap<>(), new ArrayList<>());
    // A response has about 2 KiB for each topic.
    resources.stream()
        .gather(Gatherers.windowFixed(1_000))
        .forEach(some -> addOverrides(some, overrides));
    return overrides;
  }

  private void addOverrides(List<ConfigResource> resources, TopicOverrides overrides) {
    var results = admin.describeConfigs(resources).values();
    for (ConfigResource topic : resources) {
      try {
        Config config =
            RemoteFailures.await("describe configs of topic " + topic.name(), results.get(topic));
        overrides.byTopic().put(topic.name(), TopicAdmin.configsSet(config));
      } catch (RemoteException e) {
        if (e.kind() == Kind.DENIED) {
          overrides.unreadable().add(topic.name());
        } else if (e.kind() != Kind.UNKNOWN_TOPIC) {
          throw e;
        }
      }
    }
  }

  /// Changes defaults, all or nothing.
  ///
  /// @param updates by broker names; null unsets one
  public void alter(Map<String, @Nullable String> updates, boolean validateOnly) {
    List<AlterConfigOp> changes = new ArrayList<>();
    updates.forEach(
        (name, value) ->
            changes.add(
                value == null
                    ? new AlterConfigOp(new ConfigEntry(name, ""), AlterConfigOp.OpType.DELETE)
                    : new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    RemoteFailures.await(
        "alter the topic defaults",
        admin
            .incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), changes),
                new AlterConfigsOptions().validateOnly(validateOnly))
            .all());
  }
}
