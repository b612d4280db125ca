package io.floe.cli.group;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.GroupDescription;
import io.floe.cli.output.Json;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.groups.GroupJson;
import io.floe.http.v1.groups.QueueJson;
import io.floe.model.units.Durations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What `floe group describe` prints for a share group.
///
/// @param configs the group's own; null if the user may not read them
record ShareGroupReport(
    GroupJson.Group group,
    List<GroupJson.Offset> partitions,
    @Nullable Map<String, String> configs) {

  /// One long key would widen the whole table. `--json` has more of it.
  private static final int KEY_CHARS_MAX = 64;

  /// The part that groups of all types have.
  GroupDescription description() {
    return new GroupDescription(
        group.id(),
        group.type(),
        group.state(),
        group.coordinator(),
        Objects.requireNonNullElse(group.assignor(), ""),
        group.members().stream().map(ShareGroupReport::member).toList(),
        partitions.stream().map(ShareGroupReport::progress).toList());
  }

  private static GroupDescription.Member member(GroupJson.Member member) {
    return new GroupDescription.Member(
        member.id(),
        member.instanceId(),
        member.clientId(),
        member.host(),
        member.assignment().stream()
            .flatMap(each -> each.partitions().stream().map(index -> each.topic() + "-" + index))
            .toList());
  }

  private static GroupDescription.Progress progress(GroupJson.Offset row) {
    return new GroupDescription.Progress(
        row.topic(),
        row.partition(),
        Objects.requireNonNullElse(row.committedOffset(), -1L),
        Objects.requireNonNullElse(row.startOffset(), -1L),
        Objects.requireNonNullElse(row.endOffset(), -1L),
        Objects.requireNonNullElse(row.lagRecords(), -1L),
        millis(row.lagSeconds()),
        null);
  }

  private static long millis(@Nullable Double seconds) {
    return seconds == null ? -1 : Math.round(seconds * 1000);
  }

  /// Adds the field `queue` to the object of a partition.
  void writeQueue(JsonGenerator json, int row) throws IOException {
    json.writeFieldName("queue");
    QueueJson queue = partitions.get(row).queue();
    json.writeRawValue(
        queue == null
            ? "null"
            : new String(io.floe.http.rest.Json.write(queue), StandardCharsets.UTF_8));
  }

  /// Adds the field `configs` to the object of the group.
  void writeConfigs(JsonGenerator json) throws IOException {
    if (configs == null) {
      json.writeNullField("configs");
    } else {
      Json.strings(json, "configs", configs);
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(partitionTable().lines());
    section(lines, "problems:", problems());
    if (partitions.stream().anyMatch(row -> !blockers(row).isEmpty())) {
      section(lines, "records that block their key:", blockerTable().lines());
    }
    if (configs != null) {
      section(
          lines,
          "configs:",
          configs.entrySet().stream()
              .map(config -> "  " + config.getKey() + "=" + config.getValue())
              .toList());
    }
    return lines;
  }

  private static void section(List<String> lines, String title, List<String> content) {
    if (!content.isEmpty()) {
      lines.add("");
      lines.add(title);
      lines.addAll(content);
    }
  }

  private TextTable partitionTable() {
    TextTable table =
        new TextTable(
            "topic",
            "partition",
            "start",
            "end",
            "lag",
            "age",
            "available",
            "acquired",
            "delayed",
            "blocked",
            "archiving");
    for (GroupJson.Offset row : partitions) {
      table.row(
          row.topic(),
          Integer.toString(row.partition()),
          Objects.toString(row.committedOffset(), isStateUnknown(row) ? "?" : "-"),
          Objects.toString(row.endOffset(), "?"),
          Objects.toString(row.lagRecords(), "?"),
          GroupCommand.Describe.behind(millis(row.lagSeconds())),
          count(row, QueueJson::available),
          count(row, QueueJson::acquired),
          count(row, QueueJson::delayed),
          count(row, QueueJson::blocked),
          count(row, QueueJson::archiving));
    }
    return table;
  }

  /// A partition in which the group has no start offset still has a lag.
  private static boolean isStateUnknown(GroupJson.Offset row) {
    return row.committedOffset() == null && row.lagRecords() == null;
  }

  private static String count(GroupJson.Offset row, Function<QueueJson, @Nullable Integer> field) {
    QueueJson queue = row.queue();
    return queue == null
        ? "?"
        : Objects.toString(field.apply(queue), queue.state().equals("idle") ? "-" : "?");
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (GroupJson.Offset row : partitions) {
      if (isStateUnknown(row)) {
        problems.add(
            "  "
                + name(row)
                + (row.endOffset() == null
                    ? ": its leader or its share coordinator is unavailable"
                    : ": its share coordinator is unavailable")
                + ", so start and lag are unknown");
      }
      QueueJson queue = row.queue();
      if (queue != null && queue.problem() != null) {
        problems.add("  " + name(row) + ": " + queue.problem());
      }
      if (queue != null && queue.windowFull()) {
        problems.add(
            "  " + name(row) + ": the window is full, so later records wait until one is finished");
      }
    }
    return problems;
  }

  private TextTable blockerTable() {
    TextTable table =
        new TextTable(
            "partition", "offset", "state", "deliveries", "member", "remaining", "blocks", "key");
    for (GroupJson.Offset row : partitions) {
      for (QueueJson.Blocker blocker : blockers(row)) {
        Double remaining = blocker.remainingSeconds();
        table.row(
            name(row),
            Long.toString(blocker.offset()),
            blocker.state(),
            Integer.toString(blocker.deliveryCount()),
            Objects.requireNonNullElse(blocker.memberId(), "-"),
            remaining == null ? "-" : Durations.seconds(millis(remaining)),
            Integer.toString(blocker.blockedRecords()),
            key(blocker));
      }
    }
    return table;
  }

  private static List<QueueJson.Blocker> blockers(GroupJson.Offset row) {
    QueueJson queue = row.queue();
    return queue == null ? List.of() : queue.blockers();
  }

  private static String name(GroupJson.Offset row) {
    return row.topic() + "-" + row.partition();
  }

  /// Quotes show a text's ends, and tell it from the hexadecimal digits of a binary key.
  private static String key(QueueJson.Blocker blocker) {
    String key = blocker.key();
    if (key == null) {
      return "-";
    }
    boolean isText = "text".equals(blocker.keyEncoding());
    String whole = isText ? key : HexFormat.of().formatHex(Base64.getDecoder().decode(key));
    boolean isLong = whole.codePointCount(0, whole.length()) > KEY_CHARS_MAX;
    String shown = isLong ? whole.substring(0, whole.offsetByCodePoints(0, KEY_CHARS_MAX)) : whole;
    return (isText ? '"' + shown.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : "0x" + shown)
        + (isLong || blocker.keyTruncated() ? "..." : "");
  }
}
