package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Error Prone finds nothing in any module, and NullAway nothing in main code. A warning fails too.
///
/// As a part of each compilation, the checkers would be loaded and warmed up some fifty times, and
/// every test and every user's build would wait for them. Here they are on the JVM's class path.
///
/// The files of [#CHECKED_COMMIT] have passed Error Prone, so only the full suite gives them to it
/// again. NullAway always checks all main code, since a change can make an unchanged caller wrong.
/// The [LintBaseline] exempts files from checks that are newer than they are.
final class ErrorProneTest {
  private static final Path ROOT = Path.of(System.getProperty("floe.root"));
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
  private static final Pattern RELEASE = Pattern.compile("<maven\\.compiler\\.release>(\\d+)<");
  private static final String THIS_CLASS_PATH = System.getProperty("java.class.path");
  private static final String THIS_RELEASE = Integer.toString(Runtime.version().feature());

  /// Names a commit on main that passed this test. Every file that differs from it is checked.
  private static final Path CHECKED_COMMIT = ROOT.resolve("tooling/checks/checked-commit");

  /// What `git hash-object` prints for the file of [#plantMistakes].
  private static final String PLANTED_ID = "8af001699a7df85c482c0ef557fbfaabbf6fe049";

  private static CheckedSources checked;

  @BeforeAll
  static void readTheCheckedCommit() throws Exception {
    checked =
        Boolean.getBoolean("floe.test.full")
            ? CheckedSources.NONE
            : CheckedSources.of(ROOT, Files.readString(CHECKED_COMMIT).strip());
  }

  static Stream<String> modules() throws IOException {
    String only = System.getProperty("floe.checks.module");
    return MODULE
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> module.group(1))
        .filter(module -> Files.isDirectory(ROOT.resolve(module).resolve("src")))
        .filter(module -> only == null || List.of(only.split(",", -1)).contains(module));
  }

  @ParameterizedTest
  @MethodSource("modules")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void findsNothingIn(String name) throws IOException {
    Path module = ROOT.resolve(name);
    String classPath =
        String.join(
            File.pathSeparator,
            module.resolve("target/classes").toString(),
            module.resolve("target/test-classes").toString(),
            Files.readString(module.resolve("target/checks-classpath")));
    Matcher own = RELEASE.matcher(Files.readString(module.resolve("pom.xml")));
    LintBaseline baseline = LintBaseline.of(ROOT);

    assertThat(findings(module, classPath, own.find() ? own.group(1) : THIS_RELEASE, checked))
        .as(name)
        .filteredOn(finding -> !baseline.exempts(finding))
        .isEmpty();
  }

  @Test
  void theBaselineListsOnlyUnchangedFiles() throws IOException {
    assertThat(LintBaseline.of(ROOT).entries())
        .as("fix these findings, and delete their lines in tooling/checks/lint-baseline.txt")
        .filteredOn(entry -> !entry.isCurrent())
        .isEmpty();
  }

  @Test
  void theBaselineExemptsOneFileFromOneCheckUntilItChanges(@TempDir Path module)
      throws IOException {
    plantMistakes(module);
    String file = "src/main/java/Planted.java";
    LintBaseline baseline = LintBaseline.parse(module, PLANTED_ID + " UnusedVariable " + file);
    List<String> findings = findings(module, THIS_CLASS_PATH, THIS_RELEASE, checked);

    assertThat(findings)
        .filteredOn(baseline::exempts)
        .singleElement()
        .asString()
        .contains(file + ":5: [UnusedVariable]");

    Files.writeString(module.resolve(file), "\n", StandardOpenOption.APPEND);
    assertThat(findings).noneMatch(baseline::exempts);
  }

  @Test
  void findsPlantedMistakes(@TempDir Path module) throws IOException {
    plantMistakes(module);

    assertThat(findings(module, THIS_CLASS_PATH, THIS_RELEASE, checked))
        .satisfiesExactlyInAnyOrder(
            finding -> assertThat(finding).contains("main/java/Planted.java:5: [UnusedVariable]"),
            finding -> assertThat(finding).contains("main/java/Planted.java:8: [NullAway]"),
            finding -> assertThat(finding).contains("test/java/Planted.java:5: [UnusedVariable]"));
  }

  @Test
  void checksOnlyNullnessInCheckedSources(@TempDir Path module) throws IOException {
    plantMistakes(module);
    CheckedSources planted = new CheckedSources(Set.of(PLANTED_ID));

    assertThat(findings(module, THIS_CLASS_PATH, THIS_RELEASE, planted))
        .singleElement()
        .asString()
        .contains("main/java/Planted.java:8: [NullAway]");
  }

  @Test
  void countsNothingAsCheckedWithoutTheCommit(@TempDir Path empty) throws Exception {
    assertThat(CheckedSources.of(empty, Files.readString(CHECKED_COMMIT).strip()).objectIds())
        .isEmpty();
  }

  private static void plantMistakes(Path module) throws IOException {
    for (String sources : List.of("src/main/java", "src/test/java")) {
      Files.writeString(
          Files.createDirectories(module.resolve(sources)).resolve("Planted.java"),
          """
          package planted;

          @org.jspecify.annotations.NullMarked
          class Planted {
            private int count;

            String name() {
              return null;
            }
          }
          """);
    }
  }

  private static List<String> findings(
      Path module, String classPath, String release, CheckedSources checked) throws IOException {
    Map<Boolean, List<Path>> main = byBeingIn(checked, module.resolve("src/main/java"));
    Map<Boolean, List<Path>> tests = byBeingIn(checked, module.resolve("src/test/java"));
    return Stream.of(
            analyze(main.get(false), classPath, release, "-Xep:NullAway:ERROR"),
            analyze(main.get(true), classPath, release, "-XepDisableAllChecks -Xep:NullAway:ERROR"),
            analyze(tests.get(false), classPath, THIS_RELEASE, "-Xep:NullAway:OFF"))
        .flatMap(List::stream)
        .toList();
  }

  private static Map<Boolean, List<Path>> byBeingIn(CheckedSources checked, Path sources)
      throws IOException {
    try (Stream<Path> paths = Files.isDirectory(sources) ? Files.walk(sources) : Stream.empty()) {
      return paths
          .filter(path -> path.toString().endsWith(".java"))
          .collect(Collectors.partitioningBy(checked::contains));
    }
  }

  private static List<String> analyze(
      List<Path> javaFiles, String classPath, String release, String checks) throws IOException {
    if (javaFiles.isEmpty()) {
      return List.of();
    }
    List<String> options =
        List.of(
            "--release=" + release,
            "--class-path=" + classPath,
            "--processor-path=" + THIS_CLASS_PATH,
            "-proc:none",
            "-XDcompilePolicy=simple",
            "--should-stop=ifError=FLOW",
            "-Xplugin:ErrorProne -XepOpt:NullAway:OnlyNullMarked=true"
                + " -XepOpt:NullAway:JSpecifyMode=true "
                + checks);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8)) {
      Iterable<? extends JavaFileObject> units = files.getJavaFileObjectsFromPaths(javaFiles);
      ((JavacTask) compiler.getTask(null, files, diagnostics, options, null, units)).analyze();
    }
    return diagnostics.getDiagnostics().stream()
        .filter(finding -> finding.getKind() != Diagnostic.Kind.NOTE)
        .map(ErrorProneTest::describe)
        .toList();
  }

  private static String describe(Diagnostic<? extends JavaFileObject> finding) {
    String file = finding.getSource() == null ? "" : finding.getSource().getName();
    return "%n%s:%d: %s".formatted(file, finding.getLineNumber(), finding.getMessage(Locale.ROOT));
  }
}
