package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.http.registry.ConfigJson;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import java.net.HttpURLConnection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe schema config`.
@Command(
    name = "config",
    description = "Show or change the compatibility level and mode, of a subject or of all.",
    footer = {
      "",
      "Examples:",
      "  floe schema config",
      "  floe schema config orders-value --compatibility FULL_TRANSITIVE",
      "  floe schema config orders-value --reset",
      "  floe schema config --mode READONLY"
    })
final class SchemaConfigCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "0..1",
      description = "The subject (default: the global settings).")
  @Nullable String subject;

  @Option(
      names = "--compatibility",
      paramLabel = "LEVEL",
      description = "${COMPLETION-CANDIDATES}.")
  @Nullable CompatibilityLevel compatibility;

  @Option(
      names = "--normalize",
      paramLabel = "true|false",
      arity = "1",
      description = "Whether every schema is normalized.")
  @Nullable Boolean normalize;

  @Option(names = "--mode", paramLabel = "MODE", description = "${COMPLETION-CANDIDATES}.")
  @Nullable RegistryMode mode;

  @Option(names = "--reset", description = "Inherit every setting again.")
  boolean isReset;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    RegistrySettings config = new RegistrySettings(compatibility, normalize, null);
    if (isReset && (config.hasConfig() || mode != null)) {
      throw CommandFailure.usage("--reset cannot be combined with other settings");
    }
    String owner =
        subject == null ? "" : RegistryClient.subject(subject).substring("/subjects".length());
    try (ApiClient api = route.client()) {
      RegistryClient registry = new RegistryClient(api);
      if (isReset) {
        reset(registry, "/mode" + owner);
        reset(registry, "/config" + owner);
      }
      // A read-only subject refuses a change of its config.
      setMode(registry, owner, false);
      if (config.hasConfig()) {
        var _ = registry.send("PUT", "/config" + owner, ConfigJson.of("compatibility", config));
      }
      setMode(registry, owner, true);
      show(registry, owner);
    }
  }

  private void setMode(RegistryClient registry, String owner, boolean ifReadOnly) {
    if (mode != null && mode.isReadOnly() == ifReadOnly) {
      var _ = registry.send("PUT", "/mode" + owner + "?force=true", Map.of("mode", mode));
    }
  }

  private static void reset(RegistryClient registry, String path) {
    try {
      var _ = registry.send("DELETE", path, null);
    } catch (CommandFailure failure) {
      if (failure.status() != HttpURLConnection.HTTP_NOT_FOUND) {
        throw failure;
      }
    }
  }

  private void show(RegistryClient registry, String owner) {
    JsonNode config = registry.get("/config" + owner + "?defaultToGlobal=true");
    ObjectNode settings =
        JsonNodeFactory.instance
            .objectNode()
            .put("compatibility", config.path("compatibilityLevel").asText())
            .put("normalize", config.path("normalize").asBoolean())
            .put(
                "mode",
                registry.get("/mode" + owner + "?defaultToGlobal=true").path("mode").asText());
    if (config.has("validateNewSchemas")) {
      settings.set("validateNewSchemas", config.get("validateNewSchemas"));
    }
    route.print(
        settings,
        () ->
            settings
                .propertyStream()
                .map(each -> each.getKey() + "=" + each.getValue().asText())
                .toList());
  }
}
