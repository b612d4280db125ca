package io.floe.cli.process;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What `./floe` does before Java runs: a copy of the script in a checkout of two files, with a
/// Maven, a package manager and JDKs that only note that they were called.
///
/// The copy wants a Java version and a library that no machine has, so that nothing which is
/// installed here counts. Its installer installs that library.
@EnabledOnOs(OS.LINUX)
final class LauncherScriptTest {
  private static final String MAVEN =
      """
      #!/bin/sh
      echo "$*" >>"$FAKES/builds"
      echo "[INFO] Building floe-storage 1.0   [5/19]"
      until [ ! -e "$FAKES/hold" ]; do sleep 0.01; done
      if [ -e "$FAKES/broken" ]; then echo "[ERROR] Floe.java:[1,2] ';' expected"; exit 1; fi
      if [ -e "$FAKES/failing" ] && echo "$*" | grep -qFf "$FAKES/failing"; then exit 1; fi
      mkdir -p cli/target/floe
      echo lib/a.jar:lib/b.jar >cli/target/floe/classpath
      if [ -e "$FAKES/tested" ]; then ./floe topic list >"$FAKES/tested"; fi
      exit 0
      """;

  private static final String JAVA =
      """
      #!/bin/sh
      echo "java $*"
      exit 7
      """;

  private static final String INSTALLER =
      """
      #!/bin/sh
      echo "$*" >>"$FAKES/installs"
      [ ! -e "$FAKES/offline" ] || exit 100
      touch "$FAKES/liburing.so.none"
      """;

  @TempDir private Path directory;

  private Path root;
  private Path source;
  private Path fakes;
  private Path jdk;
  private final List<Process> started = new java.util.ArrayList<>();

  @BeforeEach
  void makeCheckout() throws IOException {
    root = directory.resolve("checkout");
    fakes = directory.resolve("fakes");
    source = write("checkout/cli/src/main/java/Floe.java", "class Floe {}");
    write("checkout/pom.xml", Files.readString(Launcher.home().resolve("pom.xml")));
    write("checkout/storage/src/test/java/OneTest.java", "");
    write("checkout/libraries/client/src/test/java/OneTest.java", "");
    String awk = "tooling/checks/test-cases.awk";
    write("checkout/" + awk, Files.readString(Launcher.home().resolve(awk)));
    StringBuilder all = new StringBuilder();
    for (Path file : scripts()) {
      String script = Files.readString(file);
      all.append(script);
      program(
          "checkout/" + Launcher.home().relativize(file),
          script
              .replace("readonly JDK_MAJOR=25", "readonly JDK_MAJOR=99")
              .replace("liburing.so.2", "liburing.so.none")
              .replace("/usr/lib/liburing.so.none", fakes + "/liburing.so.none"));
    }
    assertThat(all).contains("readonly JDK_MAJOR=25", "liburing.so.2");
    program("fakes/mvn", MAVEN);
    program("fakes/apt-get", INSTALLER);
    // Whoever may install.
    program("fakes/id", "#!/bin/sh\necho 0\n");
    jdk = jdk("jdk-99", "99.0.1");
  }

  private static List<Path> scripts() throws IOException {
    try (Stream<Path> parts = Files.list(Launcher.home().resolve("scripts"))) {
      return Stream.concat(Stream.of(Launcher.find()), parts).toList();
    }
  }

  @AfterEach
  void endAll() {
    started.forEach(Process::destroyForcibly);
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private void program(String name, String text) throws IOException {
    Files.setPosixFilePermissions(write(name, text), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Path jdk(String name, String version) throws IOException {
    write(name + "/release", "IMPLEMENTOR=\"Nobody\"\nJAVA_VERSION=\"" + version + "\"\n");
    program(name + "/bin/java", JAVA);
    program(name + "/bin/javac", JAVA);
    return directory.resolve(name);
  }

  /// What came of a call.
  private record Result(int exitCode, String out, String err) {}

  /// A call under way; what it prints is in files.
  private record Call(Process process, Path out, Path err) {
    String errorsSoFar() {
      try {
        return Files.readString(err);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    Result result() throws IOException, InterruptedException {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("ends").isTrue();
      return new Result(process.exitValue(), Files.readString(out), errorsSoFar());
    }
  }

  private Call start(Map<String, String> environment, String... arguments) throws IOException {
    Path out = Files.createTempFile(directory, "call", ".out");
    Path err = Files.createTempFile(directory, "call", ".err");
    ProcessBuilder builder = new ProcessBuilder(root.resolve("floe").toString());
    builder.command().addAll(List.of(arguments));
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    Map<String, String> all = builder.environment();
    all.keySet().removeIf(name -> name.startsWith("FLOE_") || name.equals("JAVA_HOME"));
    all.put("PATH", fakes + ":" + all.get("PATH"));
    all.put("HOME", directory.toString());
    all.put("FAKES", fakes.toString());
    all.put("FLOE_NO_AOT", "1");
    all.putAll(environment);
    Process process = builder.start();
    started.add(process);
    return new Call(process, out, err);
  }

  private Result floe(String... arguments) throws IOException, InterruptedException {
    return start(Map.of("JAVA_HOME", jdk.toString()), arguments).result();
  }

  private int builds() throws IOException {
    return noted("builds").size();
  }

  /// The calls of a fake.
  private List<String> noted(String name) throws IOException {
    Path notes = fakes.resolve(name);
    return Files.exists(notes) ? Files.readAllLines(notes) : List.of();
  }

  @Test
  void replacesOnlyAnAsciiLocaleWithUtf8() throws Exception {
    program("jdk-99/bin/java", "#!/bin/sh\necho \"$LC_ALL\"\n");
    program(
        "fakes/locale",
        "#!/bin/sh\nif [ $LC_ALL = C ]; then echo ANSI_X3.4-1968; else echo ISO-8859-1; fi\n");

    assertThat(start(Map.of("JAVA_HOME", jdk.toString(), "LC_ALL", "C"), "doctor").result().out())
        .isEqualTo("C.UTF-8\n");
    assertThat(
            start(Map.of("JAVA_HOME", jdk.toString(), "LC_ALL", "de_DE"), "doctor").result().out())
        .isEqualTo("de_DE\n");
  }

  @Test
  void becomesTheCommandAndEndsWithItsExitCode() throws Exception {
    Result result = floe("topic", "list");

    assertThat(result.exitCode()).isEqualTo(7);
    assertThat(result.out())
        .startsWith("java @" + root + "/config/jvm.options ")
        .contains(
            " -cp " + root + "/cli/target/floe-cli.jar:" + root + "/cli/target/floe/lib/a.jar:")
        .endsWith(" io.floe.cli.Floe topic list\n");
  }

  @Test
  void aNodeHasItsOwnJvmOptionsWhateverStandsBeforeTheCommand() throws Exception {
    assertThat(floe("--verbose", "start").out())
        .contains(" -XX:+ExitOnOutOfMemoryError ")
        .doesNotContain("SerialGC", "TieredStopAtLevel")
        .endsWith(" io.floe.cli.Floe --verbose start\n");
    assertThat(floe("--verbose", "topic", "list").out())
        .contains(" -XX:TieredStopAtLevel=1 ", " -XX:+ExitOnOutOfMemoryError ");
    assertThat(floe("--help").exitCode()).isEqualTo(7);
    assertThat(floe().exitCode()).isEqualTo(7);
  }

  /// A JVM whose training run notes its variables, writes both caches, and exits with this code.
  private Map<String, String> withTraining(int exitCode) throws IOException {
    write("checkout/cli/target/floe/lib/a.jar", "");
    program(
        "jdk-99/bin/java",
        """
        #!/bin/sh
        case "$*" in *.Training*) env >"$FAKES/training"; touch floe.aot client.aot; exit %d ;; esac
        echo "java $*"
        """
            .formatted(exitCode));
    return new HashMap<>(Map.of("JAVA_HOME", jdk.toString(), "FLOE_NO_AOT", "0"));
  }

  @Test
  void trainsTheStartupCachesWithoutTheUsersSettings() throws Exception {
    Map<String, String> environment = withTraining(0);
    environment.put("FLOE_CONFIG", "production.conf");

    assertThat(start(environment, "start").result().out()).contains("/floe/floe.aot ");
    assertThat(start(environment, "doctor").result().out()).contains("/floe/client.aot ");
    assertThat(noted("training"))
        .contains("FLOE_HOME=" + root)
        .noneMatch(line -> line.startsWith("FLOE_CONFIG"));
  }

  @Test
  void runsWithoutAStartupCacheIfItsTrainingFails() throws Exception {
    Result result = start(withTraining(1), "start").result();

    assertThat(result.exitCode()).isZero();
    assertThat(result.out()).endsWith(" start\n").doesNotContain("AOTCache");
  }

  @Test
  void leavesOutTheStartupCacheWhereTheJvmWouldRefuseIt() throws Exception {
    for (String variable : List.of("FLOE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
      Map<String, String> environment = withTraining(0);
      environment.put(variable, "-Xmx1g -XX:SharedArchiveFile=own.jsa");

      assertThat(start(environment, "start").result().out())
          .endsWith(" start\n")
          .doesNotContain("AOTCache");
    }
  }

  @Test
  void scriptsPassShellCheck() throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(each -> Files.isExecutable(Path.of(each, "shellcheck"))),
        "shellcheck is not installed");
    ProcessBuilder builder = new ProcessBuilder("shellcheck").redirectErrorStream(true);
    try (Stream<Path> files = Files.walk(Launcher.home().resolve("docker"))) {
      files
          .map(Path::toString)
          .filter(name -> name.endsWith(".sh"))
          .forEach(builder.command()::add);
    }
    scripts().forEach(script -> builder.command().add(script.toString()));
    Stream.of(
            "tooling/distribution/src/main/archive/bin/floe",
            "docker/build",
            "docker/try",
            "docker/try-kubernetes")
        .forEach(script -> builder.command().add(Launcher.home().resolve(script).toString()));
    Process process = builder.start();
    started.add(process);

    assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).isEmpty();
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void appendsFloeClasspath() throws Exception {
    Map<String, String> environment =
        Map.of("JAVA_HOME", jdk.toString(), "FLOE_CLASSPATH", "x.jar");

    assertThat(start(environment, "doctor").result().out()).contains("/lib/b.jar:x.jar io.floe");
  }

  @Test
  void splitsJavaOptionsAtAnyWhiteSpaceAndExpandsNoPattern() throws Exception {
    Map<String, String> environment =
        Map.of("JAVA_HOME", jdk.toString(), "FLOE_JAVA_OPTS", "-Xmx1g\n  -Da=b /*");

    assertThat(start(environment, "doctor").result().out()).contains(" -Xmx1g -Da=b /* -cp ");
  }

  @Test
  void takesVariablesAsAnEnvironmentFileLeavesThem() throws Exception {
    Map<String, String> environment =
        Map.of(
            "FLOE_JAVA_HOME", jdk + "\r",
            "FLOE_JAVA_OPTS", "\"-Xmx1g -Da=b\"\r",
            "FLOE_CLASSPATH", "'x.jar'");

    assertThat(start(environment, "doctor").result().out())
        .contains(" -Xmx1g -Da=b -cp ", ":x.jar io.floe");
  }

  @Test
  void distRefusesWrongArgumentsBeforeItBuilds() throws Exception {
    assertThat(floe("dist", "--out"))
        .isEqualTo(new Result(2, "", "floe: --out needs a directory\nTry 'floe dist --help'.\n"));
    assertThat(floe("dist", "--output=a").err()).startsWith("floe: unknown argument '--output=a'");
    assertThat(floe("dist", "--out", source.toString()).err())
        .isEqualTo("floe: --out '" + source + "' is not a writable directory\n");
    assertThat(floe("dist", "--help").out()).startsWith("Usage: floe dist [--out DIR]\n");
    assertThat(builds()).isZero();
  }

  @Test
  void saysWhichJdkItNeedsAndWhichItFound() throws Exception {
    Path old = jdk("jdk-old", "21.0.5");

    Result result = start(Map.of("JAVA_HOME", old.toString()), "topic", "list").result();

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .startsWith("floe: Floe needs a JDK 99 and found " + old + " (Java 21)")
        .contains("or set FLOE_JAVA_HOME to where it is");
    assertThat(builds()).isZero();
  }

  @Test
  void refusesAnotherJdkThanTheNamedOne() throws Exception {
    Path old = jdk("jdk-old", "21.0.5");

    Result result =
        start(
                Map.of("JAVA_HOME", jdk.toString(), "FLOE_JAVA_HOME", old.toString()),
                "topic",
                "list")
            .result();

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .startsWith("floe: FLOE_JAVA_HOME=" + old + " is not a JDK 99\n")
        .contains("unset it");
  }

  @Test
  void buildsOnceAfterEachChange() throws Exception {
    assertThat(floe("topic", "list").err())
        .contains("building Floe (the first time takes a few minutes) … done in ");
    assertThat(floe("topic", "list").err()).isEmpty();
    assertThat(builds()).isEqualTo(1);

    Files.setLastModifiedTime(source, FileTime.from(Instant.now()));
    assertThat(floe("topic", "list").err()).contains("building Floe … done in ");
    assertThat(floe("topic", "list").err()).isEmpty();
    assertThat(builds()).isEqualTo(2);

    Files.delete(source);
    floe("topic", "list");
    floe("topic", "list");
    assertThat(builds()).isEqualTo(3);
  }

  @Test
  void showsTheProgressOfABuild() throws Exception {
    write("fakes/hold", "");
    Call call = start(Map.of("JAVA_HOME", jdk.toString()), "topic", "list");

    eventually(() -> call.errorsSoFar().endsWith(" … [5/19] storage\n"));
    Files.delete(fakes.resolve("hold"));

    assertThat(call.result().err()).containsOnlyOnce("[5/19]").contains(" … done in ");
  }

  @Test
  void testRunsEveryJobAndFailsIfOneDoes() throws Exception {
    List<String> modules =
        Pattern.compile("<module>(.+)</module>")
            .matcher(Files.readString(Launcher.home().resolve("pom.xml")))
            .results()
            .map(module -> module.group(1))
            .filter(module -> Files.isDirectory(Launcher.home().resolve(module + "/src/test/java")))
            .toList();
    for (String module : modules) {
      Files.createDirectories(root.resolve(module + "/src/test/java"));
    }
    Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString(), "FLOE_NO_INSTALL", "1");
    write("checkout/tooling/checks/required-tests.txt", "# None.\n");
    write("checkout/tooling/checks/checked-commit", "abc\n");
    write("checkout/tooling/checks/results.tsv", "header\ntoday\tlint\tabc\t123\tpassed\n");

    assertThat(start(environment, "test").result().exitCode()).isZero();
    for (String module : modules) {
      assertThat(noted("builds"))
          .filteredOn(call -> call.contains("-pl " + module + " "))
          .hasSize(1);
    }

    write("checkout/tooling/checks/required-tests.txt", "DemoTest#runs\n");
    Result without = start(environment, "test").result();
    assertThat(without.exitCode()).isEqualTo(1);
    assertThat(without.out()).contains("must run these tests", "DemoTest#runs");

    write("checkout/tooling/checks/required-tests.txt", "");
    write("checkout/tooling/checks/checked-commit", "def\n");
    Result moved = start(environment, "test").result();
    assertThat(moved.exitCode()).isEqualTo(1);
    assertThat(moved.out()).contains("checked-commit, and it has no pass on def");

    write("checkout/tooling/checks/checked-commit", "abc\n");
    write("fakes/failing", "-pl libraries/embedded ");
    Result result = start(environment, "test").result();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out()).containsPattern("embedded +FAILED").containsPattern("journal +passed");
  }

  @Test
  void findsAModuleByItsNameOrItsDirectory() throws Exception {
    assertThat(floe("dev", "test", "client").exitCode()).isZero();
    assertThat(floe("dev", "test", "libraries/client/").exitCode()).isZero();
    Result unknown = floe("dev", "test", "clients");

    assertThat(noted("builds")).hasSize(4).allMatch(call -> call.contains("-pl libraries/client "));
    assertThat(unknown.exitCode()).isEqualTo(1);
    assertThat(unknown.err()).startsWith("floe: there is no module 'clients'").contains("base/api");
  }

  @Test
  void buildsAgainWhenAModuleInAGroupChanges() throws Exception {
    Path grouped = write("checkout/services/gateway/src/main/java/Gateway.java", "");
    floe("topic", "list");
    Files.setLastModifiedTime(grouped, FileTime.from(Instant.now()));

    floe("topic", "list");

    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void twoCallsAtOnceBuildOnce() throws Exception {
    write("fakes/hold", "");
    Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString());
    Call first = start(environment, "topic", "list");
    eventually(() -> Files.exists(fakes.resolve("builds")));
    Call second = start(environment, "topic", "list");
    eventually(() -> second.errorsSoFar().contains(waitingFor("topic", first)));
    Files.delete(fakes.resolve("hold"));

    assertThat(first.result().exitCode()).isEqualTo(7);
    assertThat(second.result().exitCode()).isEqualTo(7);
    assertThat(builds()).isEqualTo(1);
  }

  private static String waitingFor(String command, Call call) {
    return "floe: waiting for ./floe " + command + ", process " + call.process().pid() + "\n";
  }

  /// Two Mavens would write the same files.
  @Test
  void contributorsTasksAndBuildsWaitForEachOther() throws Exception {
    write("fakes/hold", "");
    Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString());
    Call test = start(environment, "dev", "test", "storage");
    eventually(() -> Files.exists(fakes.resolve("builds")));
    Call build = start(environment, "topic", "list");
    Call format = start(environment, "dev", "format");
    eventually(() -> build.errorsSoFar().contains(waitingFor("dev test", test)));
    eventually(() -> format.errorsSoFar().contains(waitingFor("dev test", test)));
    assertThat(builds()).isEqualTo(1);
    Files.delete(fakes.resolve("hold"));

    assertThat(test.result().exitCode()).isZero();
    assertThat(build.result().exitCode()).isEqualTo(7);
    assertThat(format.result().exitCode()).isZero();
    assertThat(builds()).isEqualTo(4);
  }

  /// Tests start nodes by the script, while the build that runs them goes on.
  @Test
  void whatATestStartsDoesNotWaitForTheBuildAroundIt() throws Exception {
    write("fakes/tested", "");

    assertThat(floe("dev", "test", "storage").exitCode()).isZero();

    assertThat(noted("tested")).singleElement().asString().endsWith("io.floe.cli.Floe topic list");
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void saysWhyABuildFailedAndTriesAgain() throws Exception {
    write("fakes/broken", "");

    Result result = floe("topic", "list");

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out()).isEmpty();
    assertThat(result.err())
        .contains("[ERROR] Floe.java:[1,2] ';' expected")
        .contains("floe: the build failed; the whole log is in " + root + "/target/build.log");
    Files.delete(fakes.resolve("broken"));
    assertThat(floe("topic", "list").exitCode()).isEqualTo(7);
  }

  @Test
  void installsIoUringOnce() throws Exception {
    assertThat(floe("start").err())
        .startsWith(
            """
            floe: installing liburing2 (FLOE_NO_INSTALL=1 forbids it) …
            floe: installed liburing2
            """);
    assertThat(floe("start").err()).isEmpty();
    assertThat(noted("installs"))
        .containsExactly("install -y -q --no-install-recommends liburing2");
  }

  @Test
  void goesOnWithoutIoUringWhenItCannotBeInstalled() throws Exception {
    write("fakes/offline", "");

    Result result = floe("start");

    assertThat(result.exitCode()).as("goes on").isEqualTo(7);
    assertThat(result.out()).endsWith(" io.floe.cli.Floe start\n");
    assertThat(result.err())
        .contains("floe: no liburing.so.none, going on with plain file I/O; for io_uring: apt-get");
    // With fresh package lists the second time; and no more at the next start.
    int attempts = noted("installs").size();
    assertThat(attempts).isEqualTo(3);
    assertThat(floe("start").exitCode()).isEqualTo(7);
    assertThat(noted("installs")).hasSize(attempts);
  }

  @Test
  void onlyNamesTheCommandThatInstallsIoUringWhenItMustNotInstall() throws Exception {
    Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString(), "FLOE_NO_INSTALL", "1");

    Result result = start(environment, "start").result();

    assertThat(result.exitCode()).as("goes on").isEqualTo(7);
    assertThat(result.err().lines().toList().getFirst())
        .startsWith("floe: no liburing.so.none, going on with plain file I/O; for io_uring: ")
        .endsWith("apt-get install -y -q --no-install-recommends liburing2");
    assertThat(fakes.resolve("installs")).doesNotExist();
    assertThat(start(environment, "topic", "list").result().err()).as("needs none").isEmpty();
  }
}
