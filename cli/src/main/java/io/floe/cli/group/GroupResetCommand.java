package io.floe.cli.group;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.GroupReset;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.ConsumeFrom;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.output.TextTable;
import io.floe.model.TextEncoding;
import io.floe.model.units.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe group reset`.
@Command(
    name = "reset",
    description = "Move the committed offsets of a group that has no members.",
    footer = {
      "",
      "Examples:",
      "  floe group reset billing --topic orders --to earliest --dry-run",
      "  floe group reset billing --topic orders --to 2026-01-31T12:00:00Z",
      "  floe group reset billing --topic orders --to 2h      # two hours ago",
      "  floe group reset billing --topic orders --partition 2 --to 1500",
      "  floe group reset billing --shift-by -100",
      "  floe group reset billing-v2 --from-group billing",
      "  floe group describe billing --json > saved.json",
      "  floe group reset billing --from-file saved.json",
      "  floe group reset workers --topic jobs --to earliest --share",
      "",
      "An offset outside the log becomes the log's start or end, with a warning.",
      "A group that does not exist is created: a consumer group, unless --share is",
      "given. A share group delivers every record from its new start offset on,",
      "including those that it had finished.",
    })
final class GroupResetCommand implements Runnable {
  private static final int FILE_BYTES_MAX = 4 << 20;

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(paramLabel = "GROUP", description = "The group.")
  String group = "";

  @Option(names = "--topic", paramLabel = "TOPIC", description = "The topic. Only --to needs it.")
  @Nullable String topic;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Only this partition; may be repeated.")
  Set<Integer> partitions = Set.of();

  @Option(names = "--to", paramLabel = "WHERE", description = ConsumeFrom.HELP + ".")
  @Nullable ConsumeFrom to;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Move each committed offset by N; a negative number goes back.")
  @Nullable Long shift;

  @Option(
      names = "--from-group",
      paramLabel = "GROUP",
      description = "Copy the offsets of another group.")
  @Nullable String sourceGroup;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description =
          "Take lines of TOPIC,PARTITION,OFFSET, or the output of 'floe group describe --json'; - is standard input.")
  @Nullable Path file;

  @Option(names = "--share", description = "If the group does not exist, create a share group.")
  boolean isShareGroup;

  @Option(names = "--dry-run", description = "Only show what would change.")
  boolean isDryRun;

  @Option(names = "--json", description = "Print one JSON object per partition.")
  boolean isJson;

  @Override
  public void run() {
    if (Stream.of(to, shift, sourceGroup, file).filter(Objects::nonNull).count() != 1) {
      throw CommandFailure.usage("give one of --to, --shift-by, --from-group and --from-file");
    }
    if (topic == null && (to != null || !partitions.isEmpty())) {
      throw CommandFailure.usage((to != null ? "--to" : "--partition") + " needs --topic");
    }
    if (to != null) {
      to.echo("--to", Terminal.standardError());
    }
    try (ClusterConnection log = node.connect();
        StandardOutput out = StandardOutput.open()) {
      List<GroupReset> resets = reset(log);
      resets.forEach(this::warnIfOutside);
      if (isJson) {
        resets.forEach(reset -> json(out, reset));
        return;
      }
      TextTable table = new TextTable("topic", "partition", "committed", "now");
      for (GroupReset reset : resets) {
        table.row(
            reset.topic(),
            Integer.toString(reset.partition()),
            reset.before() < 0 ? "-" : Long.toString(reset.before()),
            Long.toString(reset.after()));
      }
      table.lines().forEach(out::line);
      if (isDryRun) {
        out.line("nothing was changed (--dry-run)");
      }
    }
  }

  private List<GroupReset> reset(ClusterConnection log) {
    if (to != null
        && topic != null
        && !isShareGroup
        && !log.groups().isShareGroup("reset group " + group, group)) {
      return log.groups().reset(group, topic, partitions, to.start(), isDryRun);
    }
    try (GroupRouteClient routes = new GroupRouteClient(node, group)) {
      return routes.reset(topic, partitions, target(), isShareGroup, isDryRun);
    }
  }

  /// The fields of the route's body that say where to move.
  private Map<String, Object> target() {
    if (shift != null) {
      return Map.of("to", "shift", "shift", shift);
    }
    if (sourceGroup != null) {
      return Map.of("to", "group", "group", sourceGroup);
    }
    if (file != null) {
      return Map.of("to", "file", "file", text(file));
    }
    return switch (Objects.requireNonNull(to).start()) {
      case Start.Earliest _ -> Map.of("to", "earliest");
      case Start.Latest _ -> Map.of("to", "latest");
      case Start.Offset(long offset) -> Map.of("to", "offset", "offset", offset);
      case Start.Timestamp(long millis) ->
          Map.of("to", "timestamp", "timestamp", Math.max(0, millis));
    };
  }

  private static String text(Path path) {
    try (InputStream in = path.toString().equals("-") ? System.in : Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw CommandFailure.usage(path + " has more than " + Sizes.describe(FILE_BYTES_MAX));
      }
      return TextEncoding.decode(bytes);
    } catch (CharacterCodingException _) {
      throw CommandFailure.usage(path + " is not text in UTF-8 or UTF-16");
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read "
              + path
              + ": "
              + (e instanceof NoSuchFileException ? "there is no such file" : e.getMessage()));
    }
  }

  private void warnIfOutside(GroupReset reset) {
    if (to != null && to.start() instanceof Start.Offset(long asked) && asked != reset.after()) {
      Terminal.standardError()
          .warn(
              "offset %d is outside %s-%d; using its %s, %d"
                  .formatted(
                      asked,
                      reset.topic(),
                      reset.partition(),
                      asked < reset.after() ? "start" : "end",
                      reset.after()));
    }
  }

  private void json(StandardOutput out, GroupReset reset) {
    Json.line(
        out,
        json -> {
          json.writeStringField("topic", reset.topic());
          json.writeNumberField("partition", reset.partition());
          if (reset.before() < 0) {
            json.writeNullField("before");
          } else {
            json.writeNumberField("before", reset.before());
          }
          json.writeNumberField("after", reset.after());
          json.writeBooleanField("dryRun", isDryRun);
        });
  }
}
