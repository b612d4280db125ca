package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.api.admin.ConfigUpdate;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNotes;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.TopicDefaultsChange;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's defaults of topic settings.
final class TopicDefaultRoutes {
  private static final String DEFAULTS = "/v1/topic-defaults";

  private TopicDefaultRoutes() {}

  record Defaults(List<Default> configs) {}

  record Default(
      String name,
      String brokerName,
      String value,
      String source,
      boolean hasEffect,
      String description,
      @Nullable String note) {}

  record Changed(boolean dryRun, String message, List<Affected> affectedTopics, int hiddenTopics) {}

  record Affected(String topic, List<String> effects) {}

  static List<Route> all() {
    return List.of(
        Route.of("GET", DEFAULTS, Rule.cluster(DESCRIBE_CONFIGS), TopicDefaultRoutes::get),
        Route.of(
            "PATCH", DEFAULTS, Rule.cluster(ALTER_CONFIGS), TopicDefaultRoutes::alter, "dryRun"));
  }

  private static ApiResponse get(Call call) {
    MetadataState state = call.metadata();
    Map<String, String> notes = TopicConfigNotes.of(state.topicDefaults(), Integer.MAX_VALUE);
    List<Default> defaults = new ArrayList<>();
    for (TopicConfig config : TopicConfigRules.at(state.featureLevel()).all()) {
      defaults.add(
          new Default(
              config.name(),
              TopicDefaultNames.brokerName(config),
              config.valueIn(state.topicDefaults()),
              Json.word(state.brokerSettings().defaultLayers(config).getFirst().source()),
              config.hasEffect(),
              config.describe(),
              notes.get(config.name())));
    }
    return ApiResponse.ok(new Defaults(defaults));
  }

  private static ApiResponse alter(Call call) {
    Map<String, @Nullable String> values = values(call.json("configs").get("configs"));
    List<ConfigUpdate> updates = new ArrayList<>();
    values.forEach((name, value) -> updates.add(new ConfigUpdate(name, value)));
    MetadataState before = call.metadata();
    Change.await(
        call, call.admin().alterBrokerSettings(call.caller(), null, updates, call.isDryRun()));

    TopicDefaultsChange change = TopicDefaultsChange.of(before.brokerSettings(), values);
    List<Affected> affected = new ArrayList<>();
    int hidden = 0;
    for (TopicRecord topic : before.topics()) {
      List<String> effects = change.effectsOn(topic);
      if (effects.isEmpty()) {
        continue;
      }
      if (call.may(DESCRIBE_CONFIGS, Resource.topic(topic.name()))) {
        affected.add(new Affected(topic.name(), effects));
      } else {
        hidden++;
      }
    }
    String message =
        Change.sentence(call, "the default of " + String.join(", ", values.keySet()), "changed");
    return ApiResponse.ok(new Changed(call.isDryRun(), message, affected, hidden));
  }

  /// By broker names.
  private static Map<String, @Nullable String> values(JsonBody configs) {
    Map<String, @Nullable String> values = new LinkedHashMap<>();
    configs
        .entries()
        .forEach(
            (given, value) -> {
              String text =
                  value.isPresent() ? ConfigUpdates.withoutUnit(given, value.string()) : null;
              String name = TopicDefaultNames.brokerName(given);
              String problem =
                  values.containsKey(name)
                      ? name + " is given twice"
                      : BrokerSettingRules.topicDefaultProblem(name);
              if (problem != null) {
                throw configs.invalid("is wrong: " + problem);
              }
              values.put(name, text);
            });
    if (values.isEmpty()) {
      throw configs.invalid("must not be empty");
    }
    return values;
  }
}
