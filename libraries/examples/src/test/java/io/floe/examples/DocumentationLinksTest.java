package io.floe.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the links between Markdown files, and the pages that main code and scripts name.
final class DocumentationLinksTest {
  private static final Path ROOT = Path.of(System.getProperty("floe.root", "../.."));
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
  private static final Pattern RELATIVE_LINK =
      Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");
  private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/.-]+\\.md");

  @Test
  void everyReferenceInTheRepositoryResolves() throws IOException {
    assertThat(ROOT.resolve("docs/README.md")).exists();
    assertThat(brokenReferences(ROOT)).isEmpty();
  }

  @Test
  void reportsMissingFilesAnchorsAndPages(@TempDir Path root) throws IOException {
    Files.createDirectories(root.resolve("docs"));
    Files.createDirectories(root.resolve("module/src/main"));
    Files.writeString(
        root.resolve("docs/a.md"),
        """
        # Set `a.b`, once
        # Set `a.b`, once
        ```
        # comment
        [in a block](ignored.md)
        ```
        [first](#set-ab-once) [second](a.md#set-ab-once-1) [web](https://example.com/b.md)
        `[in a span](ignored.md)` [no file](b.md) [no heading](#comment)
        """);
    Files.writeString(root.resolve("module/src/main/A.java"), "// docs/a.md, docs/c.md");
    Files.writeString(root.resolve("script"), "#!/bin/sh\necho docs/d.md");

    assertThat(brokenReferences(root))
        .containsExactlyInAnyOrder(
            "docs/a.md: b.md",
            "docs/a.md: #comment",
            "module/src/main/A.java: docs/c.md",
            "script: docs/d.md");
  }

  private static List<String> brokenReferences(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : sourceFiles(root)) {
      String name = root.relativize(file).toString();
      if (name.endsWith(".md")) {
        brokenLinks(file).forEach(link -> broken.add(name + ": " + link));
      } else if (name.contains("/src/main/") || isScript(name)) {
        PAGE.matcher(Files.readString(file, ISO_8859_1))
            .results()
            .filter(page -> !Files.exists(root.resolve(page.group())))
            .forEach(page -> broken.add(name + ": " + page.group()));
      }
    }
    return broken;
  }

  private static boolean isScript(String name) {
    return name.matches("scripts/.*|((docker|compatibility)/)?[^/.]+");
  }

  private static List<String> brokenLinks(Path page) throws IOException {
    List<String> broken = new ArrayList<>();
    Matcher link = RELATIVE_LINK.matcher(CODE_SPAN.matcher(prose(page)).replaceAll(""));
    while (link.find()) {
      Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
      String anchor = link.group(2);
      if (!Files.exists(target)) {
        broken.add(link.group(1));
      } else if (anchor != null && !anchors(target).contains(anchor)) {
        broken.add(link.group(1) + "#" + anchor);
      }
    }
    return broken;
  }

  /// The anchors that GitHub derives from a page's headings. Repeated headings are numbered.
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    Matcher heading = HEADING.matcher(prose(page));
    while (heading.find()) {
      String slug =
          heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  /// Skips hidden entries and build output, which changes while other modules build.
  private static List<Path> sourceFiles(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String name = String.valueOf(entry.getFileName());
        if (!name.startsWith(".") && !name.equals("target") && !name.equals("node_modules")) {
          files.addAll(Files.isDirectory(entry) ? sourceFiles(entry) : List.of(entry));
        }
      }
    }
    return files;
  }
}
