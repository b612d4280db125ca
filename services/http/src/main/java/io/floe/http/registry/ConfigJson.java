package io.floe.http.registry;

import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Configs in the JSON of Confluent's API.
public final class ConfigJson {
  private static final Set<String> CONFIG_FIELDS =
      Set.of("compatibility", "compatibilityLevel", "normalize");

  private ConfigJson() {}

  /// A config as a request or a response has it. Errors: `SchemaRefusal`, also for other settings.
  public static RegistrySettings read(JsonBody config) {
    config
        .entries()
        .forEach(
            (name, value) -> {
              if (!CONFIG_FIELDS.contains(name) && value.hasContent()) {
                throw new SchemaRefusal(
                    Cause.NOT_PERMITTED, "the config " + Problem.quote(name) + " is not supported");
              }
            });
    JsonBody level =
        config.get(
            config.get("compatibility").isPresent() ? "compatibility" : "compatibilityLevel");
    JsonBody normalize = config.get("normalize");
    return new RegistrySettings(
        level.isPresent()
            ? constant(level, CompatibilityLevel.class, Cause.INVALID_COMPATIBILITY)
            : null,
        normalize.isPresent() ? normalize.flag() : null,
        null);
  }

  static <E extends Enum<E>> E constant(JsonBody value, Class<E> type, Cause otherwise) {
    try {
      return value.word(type);
    } catch (Problem problem) {
      throw new SchemaRefusal(otherwise, String.valueOf(problem.getMessage()));
    }
  }

  /// The settings that are set.
  ///
  /// @param levelField which requests and responses name differently
  public static Map<String, Object> of(String levelField, RegistrySettings settings) {
    Map<String, Object> json = new LinkedHashMap<>();
    if (settings.compatibility() != null) {
      json.put(levelField, settings.compatibility());
    }
    if (settings.normalize() != null) {
      json.put("normalize", settings.normalize());
    }
    return json;
  }
}
