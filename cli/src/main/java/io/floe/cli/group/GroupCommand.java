package io.floe.cli.group;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.GroupDescription;
import io.floe.adminclient.GroupSummary;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.groups.GroupJson;
import io.floe.http.v1.groups.Obstacles;
import io.floe.model.units.Durations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `floe group …`.
@Command(
    name = "group",
    description = "List, describe, configure, reset and delete consumer groups and share groups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      GroupCommand.ListGroups.class,
      GroupCommand.Describe.class,
      GroupAlterCommand.class,
      GroupResetCommand.class,
      GroupCommand.Delete.class,
    },
    footer = {"", "Examples:", "  floe group list", "  floe group describe billing"})
public final class GroupCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(), "expected a subcommand: list, describe, alter, reset or delete");
    }
  }

  /// `floe group list`.
  @Command(
      name = "list",
      description = "List all groups of the cluster.",
      footer = {"", "Examples:", "  floe group list", "  floe group list --json | jq .group"})
  static final class ListGroups implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per group.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        List<GroupSummary> groups = log.groups().list();
        if (groups.isEmpty() && log.isSecured()) {
          Terminal.standardError().note("there is no group that this user may describe");
        }
        if (isJson) {
          groups.forEach(group -> json(out, group));
          return;
        }
        TextTable table = new TextTable("group", "type", "state");
        groups.forEach(group -> table.row(group.group(), group.type(), group.state()));
        table.lines().forEach(out::line);
      }
    }

    private static void json(StandardOutput out, GroupSummary group) {
      Json.line(
          out,
          json -> {
            json.writeStringField("group", group.group());
            json.writeStringField("type", group.type());
            json.writeStringField("state", group.state());
          });
    }
  }

  /// `floe group describe`.
  @Command(
      name = "describe",
      description = "Show the members and the lag of a group.",
      footer = {
        "",
        "lag is in records; behind is the age of the oldest record that is not",
        "committed: 0 when there is none, ? when it could not be read.",
        "Every partition of the group's topics is listed. Where nothing is committed,",
        "the lag counts from the first record.",
        "The end and the lag are - where no node writes the partition now.",
        "A member of a Kafka Streams group reads the partitions of its active tasks.",
        "What holds the group up is named on standard error, and in --json.",
        "",
        "In a share group, start is the offset of the oldest unfinished record, age is",
        "that record's age, and lag leaves out the finished records. The last five",
        "columns count the records that the partition's leader tracks; they are - while",
        "no member reads the partition. With key order, the records that block their",
        "key follow, up to 10 for each partition. Keys need READ on the topic.",
        "",
        "Examples:",
        "  floe group describe billing",
        "  floe group describe billing --json | jq '.partitions[].lagMillis'",
        "  floe group describe workers --configs",
      })
  public static final class Describe implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "GROUP", description = "The group.")
    String group = "";

    @Option(names = "--members", description = "Show the members instead of the lag.")
    boolean isMembers;

    @Option(
        names = "--configs",
        description = "Show all settings instead of the lag. The group need not exist yet.")
    boolean isConfigs;

    @Option(names = "--json", description = "Print one JSON object: state, members, partitions.")
    boolean isJson;

    @Override
    public void run() {
      if (isConfigs) {
        printConfigs();
        return;
      }
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        ShareGroupReport share = null;
        if (log.groups().isShareGroup("describe group " + group, group)) {
          try (GroupRouteClient routes = new GroupRouteClient(node, group)) {
            share = routes.describe();
          }
        }
        GroupDescription found = share == null ? log.groups().describe(group) : share.description();
        List<Obstacles.Obstacle> obstacles;
        try (GroupRouteClient routes = new GroupRouteClient(node, group)) {
          obstacles = routes.obstacles();
        }
        if (isJson) {
          writeJson(out, found, share, obstacles);
          return;
        }
        out.line(
            "group "
                + found.group()
                + ": "
                + found.type()
                + ", "
                + found.state()
                + ", "
                + found.members().size()
                + (found.members().size() == 1 ? " member" : " members")
                + ", coordinator "
                + found.coordinator());
        if (isMembers) {
          members(found).lines().forEach(out::line);
        } else {
          (share == null ? progress(found).lines() : share.lines()).forEach(out::line);
        }
        out.flush();
        if (obstacles != null) {
          obstacles.forEach(each -> Terminal.standardError().note(each.message()));
        }
      }
    }

    private void printConfigs() {
      if (isMembers) {
        throw CommandFailure.usage("--configs cannot be combined with --members");
      }
      try (GroupRouteClient routes = new GroupRouteClient(node, group);
          StandardOutput out = StandardOutput.open()) {
        GroupJson.Settings settings = routes.settings();
        if (isJson) {
          out.line(new String(io.floe.http.rest.Json.write(settings), StandardCharsets.UTF_8));
          return;
        }
        TextTable table = new TextTable("config", "value", "source");
        for (GroupJson.Setting setting : settings.configs()) {
          table.row(
              setting.name(),
              Objects.requireNonNullElse(setting.value(), "-"),
              setting.set() ? "group" : "default");
        }
        table.lines().forEach(out::line);
      }
    }

    private static TextTable members(GroupDescription found) {
      TextTable table = new TextTable("member", "instance", "client", "host", "partitions");
      for (GroupDescription.Member member : found.members()) {
        String instance = member.instanceId();
        table.row(
            member.memberId(),
            instance == null ? "-" : instance,
            member.clientId(),
            member.host(),
            String.join(",", member.partitions()));
      }
      return table;
    }

    private static TextTable progress(GroupDescription found) {
      TextTable table =
          new TextTable("topic", "partition", "committed", "end", "lag", "behind", "member");
      for (GroupDescription.Progress progress : found.progress()) {
        String member = progress.member();
        table.row(
            progress.topic(),
            Integer.toString(progress.partition()),
            numberOrDash(progress.committed()),
            numberOrDash(progress.end()),
            numberOrDash(progress.lagRecords()),
            behind(progress.lagMillis()),
            member == null ? "-" : member);
      }
      return table;
    }

    private static String numberOrDash(long number) {
      return number < 0 ? "-" : Long.toString(number);
    }

    static String behind(long millis) {
      return millis < 0 ? "?" : Durations.seconds(millis);
    }

    public static void writeJson(StandardOutput out, GroupDescription found) {
      writeJson(out, found, null, null);
    }

    private static void writeJson(
        StandardOutput out,
        GroupDescription found,
        @Nullable ShareGroupReport share,
        @Nullable List<Obstacles.Obstacle> obstacles) {
      Json.line(
          out,
          json -> {
            json.writeStringField("group", found.group());
            json.writeStringField("type", found.type());
            json.writeStringField("state", found.state());
            json.writeNumberField("coordinator", found.coordinator());
            json.writeArrayFieldStart("members");
            for (GroupDescription.Member member : found.members()) {
              write(json, member);
            }
            json.writeEndArray();
            json.writeArrayFieldStart("partitions");
            for (int row = 0; row < found.progress().size(); row++) {
              json.writeStartObject();
              write(json, found.progress().get(row));
              if (share != null) {
                share.writeQueue(json, row);
              }
              json.writeEndObject();
            }
            json.writeEndArray();

            if (obstacles != null) {
              json.writeFieldName("obstacles");
              json.writeRawValue(
                  ControlCharacters.escape(
                      new String(io.floe.http.rest.Json.write(obstacles), StandardCharsets.UTF_8)));
            }
            if (share != null) {
              share.writeConfigs(json);
            }
          });
    }

    private static void write(JsonGenerator json, GroupDescription.Member member)
        throws IOException {
      json.writeStartObject();
      json.writeStringField("member", member.memberId());
      json.writeStringField("instance", member.instanceId());
      json.writeStringField("client", member.clientId());
      json.writeStringField("host", member.host());
      Json.strings(json, "partitions", member.partitions());
      json.writeEndObject();
    }

    private static void write(JsonGenerator json, GroupDescription.Progress progress)
        throws IOException {
      json.writeStringField("topic", progress.topic());
      json.writeNumberField("partition", progress.partition());
      Json.known(json, "committed", progress.committed());
      Json.known(json, "start", progress.start());
      Json.known(json, "end", progress.end());
      Json.known(json, "lag", progress.lagRecords());
      Json.known(json, "lagMillis", progress.lagMillis());
      json.writeStringField("member", progress.member());
    }
  }

  /// `floe group delete`.
  @Command(
      name = "delete",
      description = "Delete a group without members, or its offsets for one topic.",
      footer = {
        "",
        "Examples:",
        "  floe group delete billing",
        "  floe group delete billing --topic orders",
      })
  static final class Delete implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "GROUP", description = "The group.")
    String group = "";

    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description =
            "Delete only the offsets of this topic; no member may subscribe to it, and a share group must have no members.")
    @Nullable String topic;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        if (topic == null) {
          log.groups().delete(group);
          out.line("deleted group " + group);
        } else {
          deleteOffsets(log, topic);
          out.line("deleted the offsets of group " + group + " for topic " + topic);
        }
      }
    }

    private void deleteOffsets(ClusterConnection log, String topic) {
      if (!log.groups().isShareGroup("delete offsets of group " + group, group)) {
        log.groups().deleteOffsets(group, topic);
        return;
      }
      try (GroupRouteClient routes = new GroupRouteClient(node, group)) {
        routes.deleteOffsets(topic);
      }
    }
  }
}
