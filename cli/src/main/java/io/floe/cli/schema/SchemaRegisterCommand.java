package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.registry.ConfluentMessages;
import java.net.HttpURLConnection;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe schema register`.
@Command(
    name = "register",
    description = "Add a schema to a subject, if it is compatible.",
    footer = {
      "",
      "Registering a schema that the subject has already changes nothing.",
      "",
      "Examples:",
      "  floe schema register orders-value order.avsc",
      "  floe schema register orders-value order.proto -r money.proto=money:1"
    })
final class SchemaRegisterCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();
  @Mixin SchemaFile schema = new SchemaFile();
  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    SchemaDefinition read = schema.read();
    try (ApiClient api = route.client()) {
      RegistryClient registry = new RegistryClient(api);
      JsonNode result = registry.send("POST", schema.versions(), schema.body(read, registry));
      route.print(
          result,
          () ->
              List.of(
                  "%s has this schema as version %s, with id %s"
                      .formatted(schema.subject, result.path("version"), result.path("id"))));
    } catch (CommandFailure failure) {
      throw failure.status() == HttpURLConnection.HTTP_CONFLICT
          ? new CommandFailure(
                  ConfluentMessages.plain(String.valueOf(failure.getMessage())), failure)
              .withStatus(failure.status())
          : failure;
    }
  }
}
