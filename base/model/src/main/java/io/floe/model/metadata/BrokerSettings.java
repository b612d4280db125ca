package io.floe.model.metadata;

import io.floe.model.NodeId;
import io.floe.model.metadata.ConfigLayer.Source;
import io.floe.model.metadata.TopicDefaultNames.Synonym;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The broker settings in a cluster's metadata, by Kafka's broker names. [BrokerSettingRules] says
/// which exist.
///
/// ```
///   a topic's setting:  the topic ▶ cluster ▶ fileDefaults ▶ built in
///   a node's setting:   nodes     ▶ cluster ▶ built in
/// ```
///
/// Source: `docs/adr/0044-topic-defaults.md`.
///
/// @param cluster set at run time for the whole cluster
/// @param nodes set at run time for single nodes; no map is empty
/// @param fileDefaults the topic defaults from configuration files that are in force
/// @param files the topic defaults with which each node was last started; no map is empty
public record BrokerSettings(
    PSortedMap<String, String> cluster,
    PSortedMap<NodeId, PSortedMap<String, String>> nodes,
    PSortedMap<String, String> fileDefaults,
    PSortedMap<NodeId, PSortedMap<String, String>> files) {
  public static final BrokerSettings EMPTY =
      new BrokerSettings(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  /// What was set at run time for a node, or with null for the cluster.
  public PSortedMap<String, String> of(@Nullable NodeId node) {
    return node == null ? cluster : nodes.getOrDefault(node, TreePMap.empty());
  }

  /// Replaces what [#of] returns.
  public BrokerSettings with(@Nullable NodeId node, PSortedMap<String, String> values) {
    return node == null
        ? new BrokerSettings(values, nodes, fileDefaults, files)
        : new BrokerSettings(cluster, put(nodes, node, values), fileDefaults, files);
  }

  public PSortedMap<String, String> fileOf(NodeId node) {
    return files.getOrDefault(node, TreePMap.empty());
  }

  public BrokerSettings withFile(NodeId node, PSortedMap<String, String> values) {
    return new BrokerSettings(cluster, nodes, fileDefaults, put(files, node, values));
  }

  public BrokerSettings withFileDefaults(PSortedMap<String, String> values) {
    return new BrokerSettings(cluster, nodes, values, files);
  }

  /// Forgets a node. The topic defaults stay as they are.
  public BrokerSettings without(NodeId node) {
    return new BrokerSettings(cluster, nodes.minus(node), fileDefaults, files.minus(node));
  }

  private static PSortedMap<NodeId, PSortedMap<String, String>> put(
      PSortedMap<NodeId, PSortedMap<String, String>> all,
      NodeId node,
      PSortedMap<String, String> values) {
    return values.isEmpty() ? all.minus(node) : all.plus(node, values);
  }

  /// The value in force on a node of one of [BrokerSettingRules#PER_NODE].
  public String value(NodeId node, TopicConfig setting) {
    return of(node).getOrDefault(setting.name(), setting.valueIn(cluster));
  }

  /// The sources of [#value].
  public List<ConfigLayer> layers(NodeId node, TopicConfig setting) {
    List<ConfigLayer> layers = new ArrayList<>();
    add(layers, of(node), setting.name(), Source.NODE);
    add(layers, cluster, setting.name(), Source.CLUSTER);
    layers.add(new ConfigLayer(setting.name(), setting.defaultValue(), Source.BUILT_IN));
    return layers;
  }

  /// The sources of a topic setting's default.
  public List<ConfigLayer> defaultLayers(TopicConfig config) {
    String name = TopicDefaultNames.brokerName(config);
    List<ConfigLayer> layers = new ArrayList<>();
    add(layers, cluster, name, Source.CLUSTER);
    TopicDefaultNames.synonyms(config)
        .forEach(synonym -> add(layers, fileDefaults, synonym.name(), Source.FILE));
    layers.add(new ConfigLayer(name, config.defaultValue(), Source.BUILT_IN));
    return layers;
  }

  /// The sources of a topic's setting.
  public List<ConfigLayer> layers(TopicRecord topic, TopicConfig config) {
    List<ConfigLayer> layers = new ArrayList<>();
    add(layers, topic.configs(), config.name(), Source.TOPIC);
    layers.addAll((topic.isInternal() ? EMPTY : this).defaultLayers(config));
    return layers;
  }

  private static void add(
      List<ConfigLayer> layers, Map<String, String> values, String name, Source source) {
    String value = values.get(name);
    if (value != null) {
      layers.add(new ConfigLayer(name, value, source));
    }
  }

  /// The defaults that are not built in, by the names and in the units of the topic settings.
  public PSortedMap<String, String> topicDefaults() {
    return asTopicSettings(fileDefaults).plusAll(asTopicSettings(cluster));
  }

  /// Translates the topic defaults among valid broker settings, with Kafka's precedence.
  public static PSortedMap<String, String> asTopicSettings(Map<String, String> brokerSettings) {
    PSortedMap<String, String> translated = TreePMap.empty();
    for (String name : brokerSettings.keySet()) {
      Synonym given = TopicDefaultNames.named(name);
      if (given == null) {
        continue;
      }
      for (Synonym synonym : TopicDefaultNames.synonyms(given.config())) {
        String value = brokerSettings.get(synonym.name());
        if (value != null) {
          translated = translated.plus(given.config().name(), synonym.topicValue(value));
          break;
        }
      }
    }
    return translated;
  }
}
