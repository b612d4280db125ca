package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// Builds a Maven project against this checkout's artifacts without installing them.
///
/// Maven gets a temporary local repository. Its `io/floe` holds this checkout's POMs and classes.
/// Every other group is a link into the user's repository, so nothing is downloaded twice.
final class OutsideBuild implements AutoCloseable {
  private static final Path USER_REPOSITORY =
      Path.of(
          System.getProperty(
              "localRepository", System.getProperty("user.home") + "/.m2/repository"));

  private final Path directory;
  private final Path repository;
  private final List<Path> links = new ArrayList<>();

  OutsideBuild(Path directory) throws IOException {
    this.directory = directory;
    this.repository = directory.resolve("repository");
    linkAllBut("io", USER_REPOSITORY, repository);
    linkAllBut("floe", USER_REPOSITORY.resolve("io"), repository.resolve("io"));
  }

  /// Compiles a copy of `source`, which depends on `artifact` and writes `target/classpath`.
  ///
  /// @return the project's classes, then the jars that Maven resolved
  List<Path> compile(Path source, String artifact) throws Exception {
    String version = stage(artifact);
    Path project = directory.resolve("project");
    copy(source, project);
    maven(project, "-Dfloe.version=" + version, "compile");

    List<Path> classPath = new ArrayList<>(List.of(project.resolve("target/classes")));
    String jars = Files.readString(project.resolve("target/classpath"));
    for (String jar : jars.split(File.pathSeparator, -1)) {
      classPath.add(Path.of(jar).toRealPath());
    }
    return classPath;
  }

  /// Runs Maven in `project` with the temporary local repository. It must succeed.
  void maven(Path project, String... arguments) throws Exception {
    ProcessBuilder maven = new ProcessBuilder(mavenCommand()).directory(project.toFile());
    maven.command().addAll(List.of(arguments));
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    run(maven, directory.resolve("maven.log"), Duration.ofMinutes(10));
  }

  /// Copies a file or a directory tree.
  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /// The user's Maven settings file, if the build that runs this test has one.
  static Optional<String> userSettings() {
    return Optional.ofNullable(System.getProperty("floe.maven.settings"))
        .filter(file -> Files.isRegularFile(Path.of(file)));
  }

  /// The version of this checkout.
  static String version() throws IOException {
    String parent = Files.readString(Release.CHECKOUT.resolve("pom.xml"));
    Matcher first = Pattern.compile("<version>(.+?)</version>").matcher(parent);
    assertThat(first.find()).isTrue();
    return first.group(1);
  }

  /// Runs a process that must succeed, and returns its output.
  static List<String> run(ProcessBuilder command, Path log) throws Exception {
    return run(command, log, Duration.ofMinutes(2));
  }

  private static List<String> run(ProcessBuilder command, Path log, Duration limit)
      throws Exception {
    Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean hasSucceeded = process.waitFor(limit) && process.exitValue() == 0;
      assertThat(hasSucceeded).as("%s:%n%s", command.command(), Files.readString(log)).isTrue();
      return Files.readAllLines(log);
    } finally {
      process.destroyForcibly();
    }
  }

  /// The Maven that runs this test, with the same settings; else the one on the `PATH`.
  private List<String> mavenCommand() {
    String home = System.getProperty("floe.maven.home");
    List<String> command = new ArrayList<>();
    command.add(home == null ? "mvn" : home + "/bin/mvn");
    userSettings().ifPresent(file -> command.addAll(List.of("--settings", file)));
    if ("offline=true".equals(System.getProperty("floe.maven.mode"))) {
      command.add("--offline");
    }
    command.addAll(List.of("-B", "-Dmaven.repo.local=" + repository));
    return command;
  }

  private void linkAllBut(String name, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> groups = Files.list(from)) {
      for (Path group : groups.filter(each -> !each.endsWith(name)).toList()) {
        links.add(Files.createSymbolicLink(to.resolve(group.getFileName()), group));
      }
    }
  }

  /// Stages the parent POM, the artifact and the modules that it needs. Returns their version.
  private String stage(String artifact) throws IOException {
    String version = version();
    Files.copy(Release.CHECKOUT.resolve("pom.xml"), staged("floe", version, ".pom"));
    ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
    for (Path classes : new ArtifactClassPath(Release.CHECKOUT).of(artifact)) {
      Path module = classes.getParent().getParent();
      String name = "floe-" + module.getFileName();
      Files.copy(module.resolve("pom.xml"), staged(name, version, ".pom"));
      String file = staged(name, version, ".jar").toString();
      assertThat(jar.run(System.out, System.err, "c0f", file, "-C", classes.toString(), "."))
          .isZero();
    }
    return version;
  }

  private Path staged(String artifact, String version, String suffix) throws IOException {
    return Files.createDirectories(repository.resolve(Path.of("io", "floe", artifact, version)))
        .resolve(artifact + "-" + version + suffix);
  }

  /// Removes the links, so that deleting the directory cannot reach the user's repository.
  @Override
  public void close() throws IOException {
    for (Path link : links) {
      Files.delete(link);
    }
  }
}
