package io.floe.cli.mirror;

import io.floe.api.mirror.MirrorPlan;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.model.units.Sizes;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe mirror create` and `floe mirror alter`, and the options that they share.
final class MirrorDefinition {
  private static final String SOURCE =
      "The source's bootstrap servers, as every node reaches them.";
  private static final String TOPICS = "Copy the topics whose whole name matches.";

  @Option(
      names = "--source-profile",
      paramLabel = "NAME",
      description = "Connect with NAME.properties of each node's floe.mirror.profiles-dir.")
  @Nullable String profile;

  @Option(names = "--exclude", paramLabel = "REGEX", description = "Leave these topics out.")
  @Nullable String exclude;

  @Option(
      names = "--groups",
      paramLabel = "REGEX",
      description = "Copy the offsets of these groups; by default of all.")
  @Nullable String groups;

  @Option(
      names = "--acls",
      negatable = true,
      description = "Copy the ACLs of topics, groups and transactional ids.")
  @Nullable Boolean copiesAcls;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "Fetch at most this much a second, such as 100MiB; 0 for no limit.")
  @Nullable String rate;

  @Option(
      names = "--dry-run",
      description = "Only check the source, and list what would be copied.")
  boolean isDryRun;

  @Mixin RouteOptions route = new RouteOptions();

  private Map<String, Object> body(@Nullable String source, @Nullable String topics) {
    Map<String, Object> body = new TreeMap<>();
    BiConsumer<String, @Nullable Object> set =
        (field, value) -> body.compute(field, (_, _) -> value);
    set.accept("source", source);
    set.accept("topics", topics);
    set.accept("sourceProfile", profile);
    set.accept("exclude", exclude);
    set.accept("groups", groups);
    set.accept("acls", copiesAcls);
    set.accept("rateBytes", rate == null ? null : rateBytes(rate));
    return body;
  }

  private static long rateBytes(String text) {
    return text.equals("0")
        ? 0
        : Sizes.parseBytes(text.replaceFirst("/s$", ""))
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "--rate " + text + ": must be a size with a unit, such as 100MiB, or 0"));
  }

  private void send(
      String method, String path, Map<String, Object> body, String name, String effect) {
    route.send(
        method,
        path + "?dryRun=" + isDryRun,
        body,
        MirrorPlan.class,
        plan -> MirrorText.plan(plan, name, effect));
  }

  @Command(
      name = "create",
      description =
          "Start to copy topics, settings and group offsets from a Kafka or Floe cluster.",
      footer = {
        "",
        "The topics take no writes until they are promoted.",
        "",
        "Examples:",
        "  floe mirror create old --source kafka-1:9092 --topics 'orders.*' --dry-run",
        "  floe mirror create old --source kafka-1:9093 --source-profile old --topics .+"
      })
  static final class Create implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName mirror = new MirrorName();

    @Option(names = "--source", required = true, paramLabel = "HOST:PORT", description = SOURCE)
    String source = "";

    @Option(names = "--topics", required = true, paramLabel = "REGEX", description = TOPICS)
    String topics = "";

    @Mixin MirrorDefinition definition = new MirrorDefinition();

    @Override
    public void run() {
      Map<String, Object> body = definition.body(source, topics);
      body.put("name", mirror.name);
      definition.send("POST", MirrorName.ALL, body, mirror.name, "created");
    }
  }

  @Command(
      name = "alter",
      description = "Change what a mirror copies, or how it connects.",
      footer = {
        "",
        "Topics that no longer match stay mirrored, and are listed. An empty",
        "--exclude or --source-profile removes it.",
        "",
        "Examples:",
        "  floe mirror alter old --rate 20MiB",
        "  floe mirror alter old --topics 'orders.*|payments' --acls"
      })
  static final class Alter implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin MirrorName mirror = new MirrorName();

    @Option(names = "--source", paramLabel = "HOST:PORT", description = SOURCE)
    @Nullable String source;

    @Option(names = "--topics", paramLabel = "REGEX", description = TOPICS)
    @Nullable String topics;

    @Mixin MirrorDefinition definition = new MirrorDefinition();

    @Override
    public void run() {
      Map<String, Object> body = definition.body(source, topics);
      if (body.isEmpty()) {
        throw CommandFailure.usage(
            "give at least one option to change, such as --rate or --topics");
      }
      definition.send("PATCH", mirror.path(), body, mirror.name, "changed");
    }
  }
}
