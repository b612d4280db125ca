package io.floe.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.bench.report.Report;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `./floe dev docs` runs this test to rewrite the tables.
final class PublishedFiguresTest {
  @Test
  void thePagesAgreeWithTheReportsAndShowEveryMissedTarget() throws IOException {
    Path docs = Launcher.home().resolve("docs");
    Path directory = docs.resolve("evidence/benchmarks");
    Map<String, Report> reports = new HashMap<>();
    for (Path file : files(directory, ".json")) {
      reports.put(file.getFileName().toString().replace(".json", ""), Report.readJson(file));
    }
    var tables = new FigureTables(Files.readString(directory.resolve("tables.txt")), reports);

    List<Path> pages = new ArrayList<>(files(docs, ".md"));
    pages.add(docs.resolveSibling("README.md"));
    for (Path page : pages) {
      String text = Files.readString(page);
      String filled = tables.fill(text);
      if (Boolean.getBoolean("floe.docs.write") && !filled.equals(text)) {
        Files.writeString(page, filled);
      }
      assertThat(page).as("out of date: run ./floe dev docs").hasContent(filled);
    }
    assertThat(tables.notShown()).as("on no page").isEmpty();
  }

  private static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
