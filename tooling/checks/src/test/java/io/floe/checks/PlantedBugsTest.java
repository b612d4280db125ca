package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The planted bugs still fit the sources. `./floe dev bugs` checks that their tests catch them.
final class PlantedBugsTest {
  private static final Path ROOT = Path.of(System.getProperty("floe.root"));
  private static final Path PATCHES = ROOT.resolve("tooling/checks/planted-bugs");
  private static final Pattern HEADER =
      Pattern.compile("Bug: (.+)\nModule: (.+)\nTest: (\\w+Test)#(\\w+)\n\n");

  /// A patch and its header.
  record Bug(String name, String description, String module, String testClass, String testMethod) {
    static Bug read(Path patch) throws IOException {
      Matcher header = HEADER.matcher(Files.readString(patch));
      assertThat(header.lookingAt()).as("%s begins with Bug, Module and Test", patch).isTrue();
      String name = patch.getFileName().toString().replace(".patch", "");
      return new Bug(name, header.group(1), header.group(2), header.group(3), header.group(4));
    }

    Path patch() {
      return PATCHES.resolve(name + ".patch");
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static List<Bug> bugs() throws IOException {
    List<Bug> bugs = new ArrayList<>();
    try (Stream<Path> patches = Files.list(PATCHES)) {
      for (Path patch : patches.sorted().toList()) {
        bugs.add(Bug.read(patch));
      }
    }
    return bugs;
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void appliesToTheProductsCode(Bug bug) throws Exception {
    assertThat(Files.readAllLines(bug.patch()))
        .filteredOn(line -> line.startsWith("+++ "))
        .isNotEmpty()
        .allMatch(line -> line.matches("\\+\\+\\+ b/(?!tooling/).+/src/main/java/.+\\.java"));

    Process git =
        new ProcessBuilder("git", "apply", "--check", bug.patch().toString())
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(git.waitFor()).as("%s: %s", bug, output).isZero();
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void namesATestOfTheDefaultSuite(Bug bug) throws IOException {
    String source = Files.readString(testFile(bug));
    // The formatter leaves an empty line before a method's comment and annotations.
    int method = source.indexOf(" void " + bug.testMethod() + "(");
    assertThat(method).as("%s has %s", bug.testClass(), bug.testMethod()).isPositive();

    assertThat(source).as(bug.testClass()).doesNotContain("\n@Tag(\"full\")");
    assertThat(source.substring(source.lastIndexOf("\n\n", method), method))
        .containsAnyOf("@Test", "@ParameterizedTest")
        .doesNotContain("  @Tag(\"full\")", "@Disabled");
  }

  private static Path testFile(Bug bug) throws IOException {
    Matcher module =
        Pattern.compile("<module>((?:.+/)?" + Pattern.quote(bug.module()) + ")</module>")
            .matcher(Files.readString(ROOT.resolve("pom.xml")));
    assertThat(module.find()).as("there is a module %s", bug.module()).isTrue();
    try (Stream<Path> files = Files.walk(ROOT.resolve(module.group(1)).resolve("src/test/java"))) {
      List<Path> found = files.filter(file -> file.endsWith(bug.testClass() + ".java")).toList();
      assertThat(found).as("%s in %s", bug.testClass(), bug.module()).hasSize(1);
      return found.getFirst();
    }
  }
}
