package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.model.schema.SchemaFormat;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.format.JsonText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe schema get`.
@Command(
    name = "get",
    description = "Print a schema.",
    footer = {
      "",
      "Examples:",
      "  floe schema get orders-value > order.avsc",
      "  floe schema get orders-value:2",
      "  floe schema get --id 17"
    })
final class SchemaGetCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(
      paramLabel = "SUBJECT[:VERSION]",
      arity = "0..1",
      description = "A subject's version (default: the latest).")
  @Nullable String version;

  @Option(names = "--id", paramLabel = "ID", description = "The schema with this id instead.")
  @Nullable Integer id;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    if ((version == null) == (id == null)) {
      throw CommandFailure.usage("give either SUBJECT or --id");
    }
    try (ApiClient api = route.client()) {
      JsonNode schema =
          new RegistryClient(api)
              .get(version == null ? "/schemas/ids/" + id : path(VersionName.parse(version)));
      route.print(schema, () -> lines(RegistryClient.definition(schema)));
    }
  }

  private static String path(VersionName name) {
    return name.path() + "?deleted=" + !name.version().equals(VersionName.LATEST);
  }

  /// Lines are printed with their control characters escaped, which indentation must survive.
  private static List<String> lines(SchemaDefinition schema) {
    String text =
        schema.format() == SchemaFormat.PROTOBUF
            ? schema.text()
            : JsonText.parseSchema(schema.text()).toPrettyString();
    return text.lines().map(line -> line.replace("\t", "  ")).toList();
  }
}
