package io.floe.cli.group;

import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.http.v1.admin.Change;
import io.floe.model.units.Durations;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe group alter`.
@Command(
    name = "alter",
    description = "Change a group's settings atomically. The group need not exist yet.",
    footer = {
      "",
      "Examples:",
      "  floe group alter workers -c share.auto.offset.reset=earliest",
      "  floe group alter workers -c floe.share.retry.backoff.ms=1s",
      "  floe group alter workers --delete-config floe.share.order",
      "",
      "All settings: floe group describe GROUP --configs",
    })
final class GroupAlterCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin RouteOptions route = new RouteOptions();

  @Parameters(paramLabel = "GROUP", description = "The group.")
  String group = "";

  @Option(
      names = {"-c", "--config"},
      paramLabel = "KEY=VALUE",
      description =
          "A group setting; may be repeated. Durations take ms, s, m, h or d (30s, 1h30m). A plain"
              + " number is milliseconds.")
  Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--delete-config",
      paramLabel = "KEY",
      description = "A setting to reset to its default; may be repeated.")
  List<String> deleted = List.of();

  @Option(names = "--dry-run", description = "Only check the change.")
  boolean isDryRun;

  @Override
  public void run() {
    route.send(
        "PATCH",
        GroupRouteClient.target(group, "/config") + "&dryRun=" + isDryRun,
        Map.of("configs", updates(configs, deleted)),
        Change.class,
        change -> List.of(change.message()));
  }

  /// The values by name; null deletes one.
  static Map<String, @Nullable String> updates(Map<String, String> typed, List<String> deleted) {
    Map<String, @Nullable String> updates = new LinkedHashMap<>();
    typed.forEach((name, value) -> updates.put(name.strip(), convert(name.strip(), value)));
    for (String name : deleted) {
      if (updates.put(name.strip(), null) != null) {
        throw CommandFailure.usage(name + " is both set and deleted");
      }
    }
    if (updates.isEmpty()) {
      throw CommandFailure.usage("say what to change: --config KEY=VALUE or --delete-config KEY");
    }
    return updates;
  }

  private static String convert(String name, String value) {
    if (!name.endsWith(".ms") || value.strip().matches("-?[0-9]+")) {
      return value;
    }
    return Long.toString(
        Durations.parseMillis(value)
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "--config %s=%s: expected milliseconds or a duration such as 500ms or 30s"
                            .formatted(name, value))));
  }
}
