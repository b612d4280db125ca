package io.floe.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Renders the settings of the modules' `reference.conf` files, with their comments, as Markdown.
///
/// The files are read line by line, because the configuration library keeps neither the order of
/// keys nor which keys share a comment. A key without a comment shares that of the key before it.
final class ConfigurationReference {
  private static final List<String> MODULES =
      List.of(
          "cli",
          "actors",
          "services/gateway",
          "services/mirror",
          "services/tables",
          "services/server",
          "services/http",
          "base/security",
          "libraries/streams",
          "libraries/persistence",
          "libraries/journal");

  private static final Pattern SECTION = Pattern.compile("([\\w.-]+) \\{");
  private static final Pattern SETTING = Pattern.compile("([\\w.-]+) = (.*)");

  private static final String INTRODUCTION =
      """
      # Configuration

      <!-- Generated from the reference.conf files by `./floe dev docs`. Do not edit. -->

      A node takes its settings from a [file, variables or options](../operating/configure.md), and an
      application from its `application.conf`. Sizes take suffixes such as `KiB` and `MiB`; durations
      take `ms`, `s`, `m`, `h` and `d`. Topic settings are in [Kafka compatibility](kafka-compatibility.md).
      """;

  private record Row(List<String> keys, List<String> defaults, String description) {}

  private final Map<String, List<Row>> sections = new LinkedHashMap<>();
  private final Map<String, String> introductions = new LinkedHashMap<>();

  ConfigurationReference(Path checkout) throws IOException {
    for (String module : MODULES) {
      read(Files.readAllLines(checkout.resolve(module + "/src/main/resources/reference.conf")));
    }
    // What Floe sets for Pekko is not for users to change.
    sections.keySet().removeIf(name -> name.startsWith("pekko."));
  }

  private void read(List<String> lines) {
    List<String> path = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    for (String line : lines.stream().map(String::strip).toList()) {
      if (line.startsWith("#")) {
        comment.add(line.substring(1).strip());
        continue;
      }
      Matcher section = SECTION.matcher(line);
      Matcher setting = SETTING.matcher(line);
      if (section.matches()) {
        path.add(section.group(1));
        sections.putIfAbsent(String.join(".", path), new ArrayList<>());
        introductions.put(String.join(".", path), String.join("\n", comment));
      } else if (line.equals("}")) {
        path.removeLast();
      } else if (setting.matches()) {
        add(sections.get(String.join(".", path)), setting, String.join(" ", comment));
      }
      comment.clear();
    }
  }

  private static void add(List<Row> rows, Matcher setting, String comment) {
    if (!comment.isEmpty() || rows.isEmpty()) {
      rows.add(new Row(new ArrayList<>(), new ArrayList<>(), comment));
    }
    List<String> keys = rows.getLast().keys();
    // A key is repeated to let a variable replace its default.
    if (!keys.contains(setting.group(1))) {
      keys.add(setting.group(1));
    }
    rows.getLast().defaults().add(setting.group(2));
  }

  /// The full names of the documented settings.
  Set<String> keys() {
    return sections.entrySet().stream()
        .flatMap(
            section ->
                section.getValue().stream()
                    .flatMap(row -> row.keys().stream())
                    .map(key -> section.getKey() + "." + key))
        .collect(Collectors.toSet());
  }

  String render() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    sections.forEach(
        (name, rows) -> {
          String introduction = introductions.get(name);
          if (name.equals("floe") || (rows.isEmpty() && introduction.isEmpty())) {
            return;
          }
          page.append("\n## ").append(name).append('\n');
          page.append(introduction.isEmpty() ? "" : "\n" + escape(introduction) + "\n");
          page.append(rows.isEmpty() ? "" : "\n| key | default | meaning |\n|---|---|---|\n");
          for (Row row : rows) {
            page.append(
                "| %s | %s | %s |\n"
                    .formatted(code(row.keys()), code(row.defaults()), escape(row.description())));
          }
        });
    return page.toString();
  }

  private static String code(List<String> texts) {
    return texts.stream().collect(Collectors.joining("`<br>`", "`", "`"));
  }

  private static String escape(String text) {
    return text.replace("|", "\\|").replace("__", "\\_\\_");
  }
}
