package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Confirmation;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe schema delete`.
@Command(
    name = "delete",
    description = "Soft-delete a subject or one of its versions.",
    footer = {
      "",
      "Records of a soft-deleted schema stay readable.",
      "",
      "Examples:",
      "  floe schema delete orders-value --version 3",
      "  floe schema delete orders-value",
      "  floe schema delete orders-value --permanent"
    })
final class SchemaDeleteCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(paramLabel = "SUBJECT", description = "The subject.")
  String subject = "";

  @Option(
      names = "--version",
      paramLabel = "VERSION",
      description = "Only this version: a number, or latest.")
  @Nullable String version;

  @Option(
      names = "--permanent",
      description = "Remove what is soft-deleted already. Its records can no longer be decoded.")
  boolean isPermanent;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask before a permanent deletion.")
  boolean isConfirmed;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    String path =
        RegistryClient.subject(subject)
            + (version == null ? "" : "/versions/" + ApiClient.encode(version));
    if (isPermanent && !isConfirmed) {
      Confirmation.ask(
          "Records with these schemas can then no longer be decoded. Delete them permanently?");
    }
    try (ApiClient api = route.client()) {
      JsonNode deleted =
          new RegistryClient(api).send("DELETE", path + "?permanent=" + isPermanent, null);
      ArrayNode versions =
          deleted instanceof ArrayNode all
              ? all
              : JsonNodeFactory.instance.arrayNode().add(deleted);
      route.print(
          JsonNodeFactory.instance
              .objectNode()
              .put("subject", subject)
              .put("permanent", isPermanent)
              .set("versions", versions),
          () ->
              List.of(
                  "%s %s %s of %s"
                      .formatted(
                          isPermanent ? "permanently deleted" : "soft-deleted",
                          versions.size() == 1 ? "version" : "versions",
                          versions
                              .valueStream()
                              .map(JsonNode::asText)
                              .collect(Collectors.joining(", ")),
                          subject)));
    }
  }
}
