package io.floe.cli;

import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A Markdown page of the user manual.
///
/// @param name its path from the root of the checkout
public record UserPage(String name, String text) {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");
  private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");

  public static List<UserPage> all() throws IOException {
    Path root = Launcher.home();
    List<UserPage> pages = new ArrayList<>();
    for (String name :
        List.of("README.md", "docker/README.md", "docs/README.md", "docs/concepts.md")) {
      pages.add(named(name));
    }
    for (String folder : List.of("guides", "operating", "reference")) {
      try (Stream<Path> files = Files.list(root.resolve("docs").resolve(folder))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".md")).sorted().toList()) {
          pages.add(named(root.relativize(file).toString()));
        }
      }
    }
    return pages;
  }

  public static UserPage named(String name) throws IOException {
    return new UserPage(name, Files.readString(Launcher.home().resolve(name)));
  }

  /// The contents of the code spans in a text.
  public static List<String> spans(String text) {
    return CODE_SPAN.matcher(text).results().map(span -> span.group(1)).toList();
  }

  public List<String> matches(Pattern pattern) {
    return pattern.matcher(text).results().map(each -> each.group()).distinct().toList();
  }

  /// This page without the code blocks of these languages.
  public UserPage withoutBlocks(String... languages) {
    return new UserPage(
        name,
        CODE_BLOCK
            .matcher(text)
            .replaceAll(block -> List.of(languages).contains(block.group(1)) ? "" : "$0"));
  }

  public List<String> blocks(String language) {
    return CODE_BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  /// The code spans and the lines of the code blocks. A continued line counts as one.
  public List<String> codeLines() {
    Stream<String> inBlocks =
        CODE_BLOCK
            .matcher(text)
            .results()
            .flatMap(block -> block.group(2).replace("\\\n", " ").lines());
    Stream<String> inProse =
        spans(CODE_BLOCK.matcher(text).replaceAll("")).stream().map(s -> s.replace('\n', ' '));
    return Stream.concat(inBlocks, inProse).toList();
  }

  /// The cells of the first table whose header row begins with this text.
  public List<List<String>> table(String header) {
    List<List<String>> rows =
        text.lines()
            .dropWhile(line -> !line.startsWith(header))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(row -> Stream.of(row.substring(1).split("\\|", -1)).map(String::strip).toList())
            .toList();
    if (rows.isEmpty()) {
      throw new IllegalArgumentException(name + " has no table " + header);
    }
    return rows;
  }

  /// The code spans in one column of a [#table].
  public List<String> names(String header, int column) {
    return table(header).stream().flatMap(row -> spans(row.get(column)).stream()).toList();
  }
}
