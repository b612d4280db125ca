package io.floe.cli.topic;

import io.floe.adminclient.ClusterConnection;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicDefaultNames;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe topic defaults …`.
@Command(
    name = "defaults",
    description = "Show or change the cluster's defaults of topic settings.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {TopicDefaultsCommand.ListDefaults.class, AlterTopicDefaultsCommand.class},
    footer = {
      "",
      "A default applies to every topic that does not set the value itself, also to",
      "existing topics. Internal topics are exempt.",
      "",
      "Examples:",
      "  floe topic defaults list",
      "  floe topic defaults alter --config retention.ms=30d",
    })
final class TopicDefaultsCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: list or alter");
    }
  }

  /// As the HTTP API spells a source.
  static String word(ConfigLayer.Source source) {
    return source.name().toLowerCase(Locale.ROOT);
  }

  /// `floe topic defaults list`.
  @Command(
      name = "list",
      description = "Show the default of each topic setting, and where it comes from.",
      footer = {
        "",
        "The source is 'cluster' for a value that was set at run time, 'file' for one",
        "from floe.topic-defaults, and otherwise 'built_in'. Settings without effect",
        "in Floe are listed only if they have a default of the cluster.",
        "",
        "Examples:",
        "  floe topic defaults list",
        "  floe topic defaults list --json",
      })
  static final class ListDefaults implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per line, one for each setting.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        BrokerSettings settings = log.topicDefaults().describe();
        Map<String, String> defaults = settings.topicDefaults();
        TextTable table = new TextTable("setting", "default", "source");
        for (TopicConfig config : TopicConfigRules.highest().shown(defaults)) {
          if (!config.hasEffect() && !defaults.containsKey(config.name())) {
            continue;
          }
          String source = word(settings.defaultLayers(config).getFirst().source());
          if (isJson) {
            Json.line(
                out,
                json -> {
                  json.writeStringField("name", config.name());
                  json.writeStringField("brokerName", TopicDefaultNames.brokerName(config));
                  json.writeStringField("value", config.valueIn(defaults));
                  json.writeStringField("source", source);
                });
          } else {
            table.row(config.name(), config.valueIn(defaults), source);
          }
        }
        if (!isJson) {
          table.lines().forEach(out::line);
        }
      }
    }
  }
}
