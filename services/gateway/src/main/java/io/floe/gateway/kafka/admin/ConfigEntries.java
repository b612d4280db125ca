package io.floe.gateway.kafka.admin;

import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.TopicConfig;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Describes settings with Kafka's sources, synonyms and types.
final class ConfigEntries {
  private ConfigEntries() {}

  /// One setting of a topic or a node.
  ///
  /// @param value the one in force
  /// @param layers its sources, of which there is at least one
  record Described(
      String name,
      String value,
      ConfigType type,
      boolean isReadOnly,
      List<ConfigLayer> layers,
      String documentation) {

    DescribeConfigsResourceResult entry(DescribeConfigsRequest request) {
      DescribeConfigsResourceResult entry =
          new DescribeConfigsResourceResult()
              .setName(name)
              .setValue(value)
              .setReadOnly(isReadOnly)
              .setIsSensitive(false)
              .setConfigSource(source(layers.getFirst()).id())
              .setConfigType(type.id())
              .setDocumentation(request.data().includeDocumentation() ? documentation : null);
      if (request.data().includeSynonyms()) {
        layers.forEach(layer -> entry.synonyms().add(synonym(layer)));
      }
      return entry;
    }
  }

  private static DescribeConfigsSynonym synonym(ConfigLayer layer) {
    return new DescribeConfigsSynonym()
        .setName(layer.name())
        .setValue(layer.value())
        .setSource(source(layer).id());
  }

  static ConfigSource source(ConfigLayer layer) {
    return switch (layer.source()) {
      case TOPIC -> ConfigSource.TOPIC_CONFIG;
      case NODE -> ConfigSource.DYNAMIC_BROKER_CONFIG;
      case CLUSTER -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case FILE -> ConfigSource.STATIC_BROKER_CONFIG;
      case BUILT_IN -> ConfigSource.DEFAULT_CONFIG;
    };
  }

  static ConfigType typeOf(TopicConfig config) {
    return switch (config.type()) {
      case BOOLEAN -> ConfigType.BOOLEAN;
      case INT -> ConfigType.INT;
      case LONG -> ConfigType.LONG;
      case DOUBLE -> ConfigType.DOUBLE;
      case STRING -> ConfigType.STRING;
      case LIST -> ConfigType.LIST;
    };
  }
}
