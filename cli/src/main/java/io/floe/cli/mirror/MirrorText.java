package io.floe.cli.mirror;

import io.floe.api.mirror.Cutover;
import io.floe.api.mirror.MirrorPlan;
import io.floe.api.mirror.MirrorStatus;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.TextTable;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What `floe mirror` prints for people.
final class MirrorText {
  private static final String UNKNOWN = "-";
  private static final String RESTART = "restart the applications against this cluster";

  private MirrorText() {}

  static List<String> plan(MirrorPlan plan, String name, String effect) {
    List<String> lines = new ArrayList<>();
    TextTable table = new TextTable("TOPIC", "PARTITIONS", "OFFSETS", "SIZE");
    List<String> notes = new ArrayList<>();
    int copied = 0;
    for (MirrorPlan.Topic topic : plan.topics()) {
      if (topic.problem() == null) {
        copied++;
        table.row(
            topic.name(),
            Integer.toString(topic.partitions()),
            Long.toString(topic.offsets()),
            topic.sizeBytes() == null ? UNKNOWN : Sizes.describe(topic.sizeBytes()));
        topic.notCopied().forEach(note -> notes.add("topic " + topic.name() + ": " + note));
      } else {
        notes.add("topic " + topic.name() + ": " + topic.problem());
      }
    }
    if (copied > 0) {
      lines.addAll(table.lines());
    }
    section(lines, "Not copied", notes);
    section(lines, "Warnings", plan.warnings());
    lines.add("");
    lines.add(
        "mirror %s %s %s: %s, %s%s from cluster %s"
            .formatted(
                name,
                plan.dryRun() ? "would be" : "is",
                effect,
                Nouns.counted(copied, "topic"),
                Nouns.counted(plan.groups().size(), "group"),
                plan.acls() == null ? "" : ", " + Nouns.counted(plan.acls(), "ACL"),
                plan.sourceClusterId()));
    return lines;
  }

  static List<String> list(List<MirrorStatus> mirrors) {
    if (mirrors.isEmpty()) {
      return List.of("no mirrors");
    }
    TextTable table = new TextTable("MIRROR", "STATE", "SOURCE", "TOPICS", "LAG", "BEHIND");
    for (MirrorStatus each : mirrors) {
      table.row(
          each.name(),
          each.state(),
          each.source(),
          Integer.toString(each.mirrorTopics().size()),
          Objects.toString(each.lagRecords(), UNKNOWN),
          seconds(each.lagSeconds()));
    }
    return table.lines();
  }

  static List<String> status(MirrorStatus mirror) {
    List<String> lines = new ArrayList<>();
    lines.add("mirror %s: %s".formatted(mirror.name(), mirror.state()));
    lines.add(
        "source: %s (cluster %s)%s"
            .formatted(
                mirror.source(),
                mirror.sourceClusterId(),
                mirror.sourceProfile() == null ? "" : ", profile " + mirror.sourceProfile()));
    lines.add(
        "copies: topics %s%s, groups %s%s%s"
            .formatted(
                mirror.topics(),
                mirror.exclude() == null ? "" : " without " + mirror.exclude(),
                mirror.groups(),
                mirror.acls() ? ", ACLs" : "",
                mirror.rateBytes() == 0
                    ? ""
                    : ", at most " + Sizes.describe(mirror.rateBytes()) + " a second"));
    if (!mirror.mirrorTopics().isEmpty()) {
      lines.add("");
      lines.addAll(table(mirror.mirrorTopics()));
    }
    notes(lines, mirror.mirrorTopics(), mirror.problems(), mirror.notCopied());
    return lines;
  }

  static List<String> promoted(Cutover result) {
    List<String> lines = new ArrayList<>();
    String topics = Nouns.counted(result.topics().size(), "topic");
    lines.add(
        result.promoted()
            ? "promoted " + topics + "; " + RESTART
            : "nothing keeps " + topics + " from being promoted now");
    notes(lines, result.topics(), List.of(), result.notCopied());
    return lines;
  }

  static List<String> failover(Cutover result) {
    List<String> lines = new ArrayList<>(table(result.topics()));
    lines.add("");
    lines.add("LAG is the loss as of the last contact; what the source took later is lost too.");
    section(
        lines,
        "Groups that were ahead of the copy, and continue at its end",
        result.clampedGroups());
    notes(lines, result.topics(), List.of(), result.notCopied());
    if (result.promoted()) {
      lines.add("");
      lines.add("failed over " + Nouns.counted(result.topics().size(), "topic") + "; " + RESTART);
    }
    return lines;
  }

  private static List<String> table(List<MirrorStatus.Topic> topics) {
    TextTable table =
        new TextTable("TOPIC", "STATE", "PARTITIONS", "LAG", "BEHIND", "LAST CONTACT");
    for (MirrorStatus.Topic topic : topics) {
      table.row(
          topic.name(),
          topic.state(),
          Integer.toString(topic.partitions()),
          Objects.toString(topic.lagRecords(), UNKNOWN),
          seconds(topic.lagSeconds()),
          topic.contactAgeSeconds() == null
              ? UNKNOWN
              : seconds(topic.contactAgeSeconds()) + " ago");
    }
    return table.lines();
  }

  private static void notes(
      List<String> lines,
      List<MirrorStatus.Topic> topics,
      List<String> problems,
      List<String> notCopied) {
    section(lines, "Problems", with(problems, topics, MirrorStatus.Topic::problems));
    section(lines, "Not copied", with(notCopied, topics, MirrorStatus.Topic::notCopied));
  }

  private static List<String> with(
      List<String> general,
      List<MirrorStatus.Topic> topics,
      Function<MirrorStatus.Topic, List<String>> ofTopic) {
    List<String> all = new ArrayList<>(general);
    topics.forEach(
        topic ->
            ofTopic.apply(topic).forEach(text -> all.add("topic " + topic.name() + ": " + text)));
    return all;
  }

  private static void section(List<String> lines, String heading, List<String> items) {
    if (!items.isEmpty()) {
      lines.add("");
      lines.add(heading + ":");
      items.forEach(item -> lines.add("  " + item));
    }
  }

  private static String seconds(@Nullable Double seconds) {
    if (seconds == null) {
      return UNKNOWN;
    }
    return seconds < 60
        ? String.format(Locale.ROOT, "%.1f s", seconds)
        : Durations.describe(Math.round(seconds) * 1_000);
  }
}
