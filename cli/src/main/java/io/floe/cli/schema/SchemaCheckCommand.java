package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.ExitCodes;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.registry.ConfluentMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe schema check`.
@Command(
    name = "check",
    description = "Check whether a subject would accept a schema, and exit with 1 if not.",
    footer = {"", "Examples:", "  floe schema check orders-value next.avsc"})
final class SchemaCheckCommand implements Callable<Integer> {
  @Mixin HelpOption help = new HelpOption();
  @Mixin SchemaFile schema = new SchemaFile();
  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public Integer call() {
    SchemaDefinition read = schema.read();
    try (ApiClient api = route.client()) {
      RegistryClient registry = new RegistryClient(api);
      JsonNode result =
          registry.send(
              "POST",
              "/compatibility" + schema.versions() + "&verbose=true",
              schema.body(read, registry));
      boolean isCompatible = result.path("is_compatible").asBoolean();
      List<String> lines =
          new ArrayList<>(
              List.of((isCompatible ? "compatible" : "incompatible") + " with " + schema.subject));
      ConfluentMessages.descriptions(
              result.path("messages").valueStream().map(JsonNode::asText).toList())
          .forEach(message -> lines.add("  " + message));
      route.print(result, () -> lines);
      return isCompatible ? 0 : ExitCodes.FAILURE;
    }
  }
}
