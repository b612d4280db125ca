package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A git repository with the real scripts and a few small modules, of which `storage` depends on
/// `model`. Its Maven only notes its arguments, and copies the report and exit code that the test
/// has prepared for a module.
final class FakeCheckout {
  static final Path REAL = Path.of(System.getProperty("floe.root"));

  private static final String MAVEN =
      """
      #!/bin/sh
      echo "$*" >>target/builds
      module=$(echo "$*" | sed -n 's/.*surefire:test.* -pl \\([a-z]*\\) .*/\\1/p')
      [ -n "$module" ] || exit 0
      mkdir -p "$module/target/surefire-reports"
      cp "target/$module.xml" "$module/target/surefire-reports/TEST-all.xml"
      [ ! -f "target/$module.sh" ] || . "./target/$module.sh"
      """;

  record Result(int exitCode, String output) {
    void assertEnds(int expectedCode, String... patterns) {
      assertThat(exitCode).as(output).isEqualTo(expectedCode);
      for (String pattern : patterns) {
        assertThat(output).containsPattern(pattern);
      }
    }
  }

  private final Path root;

  FakeCheckout(Path root, String shards) throws IOException, InterruptedException {
    this.root = root;
    try (Stream<Path> scripts = Files.list(REAL.resolve("scripts"))) {
      for (Path script : Stream.concat(Stream.of(REAL.resolve("floe")), scripts).toList()) {
        program(REAL.relativize(script).toString(), Files.readString(script));
      }
    }
    String awk = "tooling/checks/test-cases.awk";
    write(awk, Files.readString(REAL.resolve(awk)));
    write("tooling/checks/shards.txt", shards);
    write("pom.xml", "");
    write(".gitignore", "target/\n");
    program("target/bin/mvn", MAVEN);
    addModule("model", "");
    addModule("storage", dependency("model", "compile"));
    git("init", "-q", "-b", "main");
    commit();
  }

  /// Adds a module with a passing `OneTest`.
  void addModule(String name, String dependencies) throws IOException {
    write("pom.xml", Files.readString(root.resolve("pom.xml")) + "<module>" + name + "</module>\n");
    write(name + "/pom.xml", "<artifactId>floe-" + name + "</artifactId>\n" + dependencies);
    write(name + "/src/test/java/io/OneTest.java", "");
    report(name, "");
  }

  static String dependency(String module, String scope) {
    return "<artifactId>floe-%s</artifactId><scope>%s</scope>\n".formatted(module, scope);
  }

  /// The arguments of each Maven run since the last call.
  List<String> takeBuilds() throws IOException {
    List<String> builds = lines("target/builds");
    write("target/builds", "");
    return builds;
  }

  /// Makes the module's only test end with this element of a report, or pass if it is empty.
  void report(String module, String element) throws IOException {
    write(
        "target/" + module + ".xml",
        "<testsuite>\n  <testcase name=\"works\" classname=\"io.OneTest\">\n    %s\n  </testcase>\n"
            .formatted(element));
  }

  void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  List<String> lines(String name) throws IOException {
    return Files.exists(root.resolve(name)) ? Files.readAllLines(root.resolve(name)) : List.of();
  }

  private void program(String name, String text) throws IOException {
    write(name, text);
    Files.setPosixFilePermissions(root.resolve(name), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /// Commits all files, and returns the commit's id.
  String commit() throws IOException, InterruptedException {
    git("add", "-A");
    git("-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "t");
    return git("rev-parse", "--short=10", "HEAD").strip();
  }

  String git(String... arguments) throws IOException, InterruptedException {
    Result result = run(root, "git", arguments);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  Result floe(String... arguments) throws IOException, InterruptedException {
    return run(root, "./floe", arguments);
  }

  static Result run(Path checkout, String program, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
    builder.environment().put("PATH", checkout + "/target/bin:" + System.getenv("PATH"));
    builder.environment().put("FLOE_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("FLOE_NO_INSTALL", "1");
    builder.environment().put("FLOE_NO_AOT", "1");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }
}
