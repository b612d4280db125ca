package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.api.admin.TopicChange;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNotes;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of a topic.
final class TopicConfigRoutes {
  private static final String CONFIG = "/v1/topics/{topic}/config";

  private TopicConfigRoutes() {}

  record Settings(long version, int replicationFactor, List<Setting> configs) {}

  record Setting(
      String name,
      String value,
      String defaultValue,
      boolean set,
      String source,
      String type,
      List<String> allowed,
      boolean hasEffect,
      String description,
      @Nullable String note) {}

  static List<Route> all() {
    return List.of(
        Route.of("GET", CONFIG, Rule.topic(DESCRIBE_CONFIGS), TopicConfigRoutes::get),
        Route.of("PATCH", CONFIG, Rule.topic(ALTER_CONFIGS), TopicConfigRoutes::alter, "dryRun"));
  }

  private static ApiResponse get(Call call) {
    TopicRecord topic = call.topic();
    BrokerSettings cluster = call.metadata().brokerSettings();
    Map<String, String> notes = TopicConfigNotes.of(topic, call.metadata().featureLevel());
    List<Setting> settings =
        TopicConfigRules.at(call.metadata().featureLevel()).all().stream()
            .sorted(Comparator.comparing(TopicConfig::name))
            .map(config -> setting(cluster, topic, config, notes.get(config.name())))
            .toList();
    return ApiResponse.ok(new Settings(topic.version(), topic.replicationFactor(), settings));
  }

  private static Setting setting(
      BrokerSettings cluster, TopicRecord topic, TopicConfig config, @Nullable String note) {
    return new Setting(
        config.name(),
        topic.config(config),
        config.valueIn(topic.defaults()),
        topic.configs().containsKey(config.name()),
        Json.word(cluster.layers(topic, config).getFirst().source()),
        Json.word(config.type()),
        config.allowed(),
        config.hasEffect(),
        config.describe(),
        note);
  }

  private static ApiResponse alter(Call call) {
    TopicRecord topic = call.topic();
    JsonBody body = call.json("configs", "replicationFactor", "version");
    JsonBody version = body.get("version");
    TopicChange change =
        new TopicChange(
            topic.id(),
            version.isPresent() ? version.number(0, Long.MAX_VALUE) : TopicChange.ANY_VERSION,
            ConfigUpdates.parse(body.get("configs")),
            Values.optionalFactor(body.get("replicationFactor")));
    if (change.configs().isEmpty() && change.replicationFactor() == null) {
      throw body.invalid("must have configs or a replicationFactor");
    }
    return Change.of(
        call,
        call.admin().alterTopic(call.caller(), change, call.isDryRun()),
        "topic " + topic.name(),
        "changed: " + describe(change));
  }

  private static String describe(TopicChange change) {
    List<String> parts = new ArrayList<>(ConfigUpdates.describe(change.configs()));
    if (change.replicationFactor() != null) {
      parts.add("the replication factor to " + change.replicationFactor());
    }
    return String.join(", ", parts);
  }
}
