package io.floe.cli.topic;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.TopicDefaultsAdmin;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Confirmation;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.TopicDefaultsChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe topic defaults alter`.
@Command(
    name = "alter",
    description = "Change defaults of topic settings atomically, also for existing topics.",
    footer = {
      "",
      "If the change can remove records earlier, changes cleanup.policy or weakens",
      "floe.durability, the command lists the affected topics and asks before it",
      "acts. Without a terminal it then needs --yes. Kafka's names for the defaults,",
      "such as log.retention.ms, work too.",
      "",
      "Examples:",
      "  floe topic defaults alter --config retention.ms=30d",
      "  floe topic defaults alter --config retention.bytes=10GiB --dry-run",
      "  floe topic defaults alter --delete-config retention.ms --yes",
    })
final class AlterTopicDefaultsCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Option(
      names = {"-c", "--config"},
      paramLabel = "KEY=VALUE",
      description = TopicSettings.HELP)
  Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--delete-config",
      paramLabel = "KEY",
      description =
          "A default to reset to the value from the configuration file, or else the built-in one;"
              + " may be repeated.")
  List<String> deleted = List.of();

  @Option(names = "--dry-run", description = "Only show what would change.")
  boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean isConfirmed;

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  private final Terminal terminal = Terminal.standardError();

  @Override
  public void run() {
    Map<String, @Nullable String> updates = updates();
    try (ClusterConnection log = node.connect();
        StandardOutput out = StandardOutput.open()) {
      TopicDefaultsAdmin admin = log.topicDefaults();
      admin.alter(updates, true);
      TopicDefaultsChange change = TopicDefaultsChange.of(admin.describe(), updates);
      Map<String, List<String>> affected = new TreeMap<>();
      if (change.canAffectTopics()) {
        affected.putAll(affected(log, change));
        list(affected, isDryRun && !isJson ? out::line : terminal::say);
        // Also if the list is empty, because ACLs can hide topics from it.
        if (!isDryRun && !isConfirmed) {
          Confirmation.ask("Change the defaults?");
        }
      }
      if (!isDryRun) {
        admin.alter(updates, false);
      }
      Map<String, String> values = new TreeMap<>();
      for (String name : updates.keySet()) {
        TopicConfig config = setting(name);
        values.put(config.name(), config.valueIn(change.after()));
      }
      report(out, values, affected);
    }
  }

  /// By broker names; null unsets a default.
  private Map<String, @Nullable String> updates() {
    if (configs.isEmpty() && deleted.isEmpty()) {
      throw CommandFailure.usage("say what to change: --config KEY=VALUE or --delete-config KEY");
    }
    Map<String, @Nullable String> updates = new LinkedHashMap<>();
    configs.forEach(
        (typed, value) -> {
          String name = setting(typed).name();
          put(updates, name, TopicSettings.convert(Map.of(name, value), terminal).get(name));
        });
    deleted.forEach(typed -> put(updates, setting(typed).name(), null));
    return updates;
  }

  private static void put(
      Map<String, @Nullable String> updates, String name, @Nullable String value) {
    if (updates.containsKey(TopicDefaultNames.brokerName(name))) {
      throw CommandFailure.usage(name + " is given twice");
    }
    updates.put(TopicDefaultNames.brokerName(name), value);
  }

  /// Refuses an unknown name here, because a node deletes one without complaint, as Kafka does.
  private static TopicConfig setting(String typed) {
    String name = TopicDefaultNames.brokerName(typed.strip());
    String problem = BrokerSettingRules.topicDefaultProblem(name);
    TopicConfig config = BrokerSettingRules.definition(name);
    if (problem != null || config == null) {
      throw CommandFailure.usage(String.valueOf(problem));
    }
    return config;
  }

  private Map<String, List<String>> affected(ClusterConnection log, TopicDefaultsChange change) {
    TopicDefaultsAdmin.TopicOverrides overrides = log.topicDefaults().overrides();
    Map<String, List<String>> affected = new TreeMap<>();
    overrides.byTopic().forEach((topic, own) -> affected.put(topic, change.effectsOn(own)));
    affected.values().removeIf(List::isEmpty);
    if (!overrides.unreadable().isEmpty()) {
      terminal.warn(
          "these topics may be affected too, but you may not read their settings: "
              + String.join(", ", overrides.unreadable()));
    }
    if (log.isSecured()) {
      terminal.note("topics that you may not describe are not listed, and may be affected too");
    }
    return affected;
  }

  private static void list(Map<String, List<String>> affected, Consumer<String> lines) {
    lines.accept(
        affected.isEmpty()
            ? "No listed topic is affected."
            : "These topics are affected. Records that they remove cannot be brought back.");
    affected.forEach(
        (topic, effects) -> lines.accept("  " + topic + "  " + String.join(", ", effects)));
  }

  private void report(
      StandardOutput out, Map<String, String> values, Map<String, List<String>> affected) {
    if (!isJson) {
      String verb = isDryRun ? " would be " : " is now ";
      values.forEach((name, value) -> out.line("the default of " + name + verb + value));
      return;
    }
    Json.line(
        out,
        json -> {
          json.writeBooleanField("dryRun", isDryRun);
          Json.strings(json, "defaults", values);
          json.writeArrayFieldStart("affectedTopics");
          for (Map.Entry<String, List<String>> topic : affected.entrySet()) {
            json.writeStartObject();
            json.writeStringField("topic", topic.getKey());
            Json.strings(json, "effects", topic.getValue());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
