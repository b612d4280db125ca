package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

  OutsideBuild(Path directory) {
    this.directory = directory;
    this.repository = directory.resolve("repository");
  }

  /// Compiles a copy of `source`, which depends on `artifact` and writes `target/classpath`.
  ///
  /// @return the project's classes, then the jars that Maven resolved
  List<Path> compile(Path source, String artifact) throws Exception {
    linkAllBut("io", USER_REPOSITORY, repository);
    linkAllBut("floe", USER_REPOSITORY.resolve("io"), repository.resolve("io"));
    String version = stage(artifact);
    Path project = directory.resolve("project");
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, project.resolve(source.relativize(file)));
      }
    }
    ProcessBuilder maven = new ProcessBuilder(maven(version)).directory(project.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    run(maven, directory.resolve("maven.log"));

    List<Path> classPath = new ArrayList<>(List.of(project.resolve("target/classes")));
    String jars = Files.readString(project.resolve("target/classpath"));
    for (String jar : jars.split(File.pathSeparator, -1)) {
      classPath.add(Path.of(jar).toRealPath());
    }
    return classPath;
  }

  /// Runs a process that must succeed, and returns its output.
  static List<String> run(ProcessBuilder command, Path log) throws Exception {
    Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean hasSucceeded = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(hasSucceeded).as("%s:%n%s", command.command(), Files.readString(log)).isTrue();
      return Files.readAllLines(log);
    } finally {
      process.destroyForcibly();
    }
  }

  /// The Maven that runs this test, with the same settings; else the one on the `PATH`.
  private List<String> maven(String version) {
    String home = System.getProperty("floe.maven.home");
    List<String> command = new ArrayList<>();
    command.add(home == null ? "mvn" : home + "/bin/mvn");
    String settings = System.getProperty("floe.maven.settings");
    if (settings != null && Files.isRegularFile(Path.of(settings))) {
      command.addAll(List.of("--settings", settings));
    }
    if ("offline=true".equals(System.getProperty("floe.maven.mode"))) {
      command.add("--offline");
    }
    command.addAll(
        List.of("-B", "-Dmaven.repo.local=" + repository, "-Dfloe.version=" + version, "compile"));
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
    Path parent = Release.CHECKOUT.resolve("pom.xml");
    Matcher first = Pattern.compile("<version>(.+?)</version>").matcher(Files.readString(parent));
    assertThat(first.find()).isTrue();
    String version = first.group(1);
    Files.copy(parent, staged("floe", version, ".pom"));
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
