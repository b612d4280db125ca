package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Error Prone finds nothing in any module, and NullAway nothing in main code. A warning fails too.
///
/// As a part of each compilation, the checkers would be loaded and warmed up some fifty times, and
/// every test and every user's build would wait for them. Here they are on the JVM's class path.
final class ErrorProneTest {
  private static final Path ROOT = Path.of(System.getProperty("floe.root"));
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
  private static final Pattern RELEASE = Pattern.compile("<maven\\.compiler\\.release>(\\d+)<");
  private static final String THIS_CLASS_PATH = System.getProperty("java.class.path");
  private static final String THIS_RELEASE = Integer.toString(Runtime.version().feature());

  static Stream<String> modules() throws IOException {
    String only = System.getProperty("floe.checks.module");
    return MODULE
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> module.group(1))
        .filter(module -> Files.isDirectory(ROOT.resolve(module).resolve("src")))
        .filter(module -> only == null || only.equals(module));
  }

  @ParameterizedTest
  @MethodSource("modules")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void findsNothingIn(String name) throws IOException {
    Path module = ROOT.resolve(name);
    Path dependencies = module.resolve("target/checks-classpath");
    String classPath =
        module.resolve("target/classes") + File.pathSeparator + Files.readString(dependencies);
    Matcher own = RELEASE.matcher(Files.readString(module.resolve("pom.xml")));
    String release = own.find() ? own.group(1) : THIS_RELEASE;

    List<String> main = findings(module.resolve("src/main/java"), classPath, release, true);
    List<String> tests = findings(module.resolve("src/test/java"), classPath, THIS_RELEASE, false);

    assertThat(Stream.concat(main.stream(), tests.stream())).as(name).isEmpty();
  }

  @Test
  void findsPlantedMistakes(@TempDir Path sources) throws IOException {
    Files.writeString(
        sources.resolve("Planted.java"),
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

    assertThat(findings(sources, THIS_CLASS_PATH, THIS_RELEASE, true))
        .anyMatch(finding -> finding.contains("Planted.java:5: [UnusedVariable]"))
        .anyMatch(finding -> finding.contains("Planted.java:8: [NullAway]"));
    assertThat(findings(sources, THIS_CLASS_PATH, THIS_RELEASE, false))
        .singleElement()
        .asString()
        .contains("[UnusedVariable]");
  }

  private static List<String> findings(
      Path sources, String classPath, String release, boolean checksNullness) throws IOException {
    if (!Files.isDirectory(sources)) {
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
                + " -XepOpt:NullAway:JSpecifyMode=true -Xep:NullAway:"
                + (checksNullness ? "ERROR" : "OFF"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    try (StandardJavaFileManager files =
            compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8);
        Stream<Path> paths = Files.walk(sources)) {
      List<Path> javaFiles = paths.filter(path -> path.toString().endsWith(".java")).toList();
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
