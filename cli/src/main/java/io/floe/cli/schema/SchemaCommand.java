package io.floe.cli.schema;

import io.floe.cli.options.HelpOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe schema`.
@Command(
    name = "schema",
    description = "Manage the schema registry.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SchemaRegisterCommand.class,
      SchemaCheckCommand.class,
      SchemaInferCommand.class,
      SchemaListCommand.class,
      SchemaGetCommand.class,
      SchemaDeleteCommand.class,
      SchemaConfigCommand.class,
      SchemaImportCommand.class
    },
    footer = {
      "",
      "Applications use the registry at http://HOST:9640/registry. A topic's subjects",
      "are TOPIC-value and TOPIC-key.",
      "",
      "Examples:",
      "  floe schema register orders-value order.avsc",
      "  floe schema list"
    })
public final class SchemaCommand {
  @Mixin HelpOption help = new HelpOption();
}
