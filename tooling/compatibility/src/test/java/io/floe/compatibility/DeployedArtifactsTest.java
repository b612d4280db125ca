package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What `mvn deploy -Prelease` puts into a repository, and an application that is built from it.
@Tag("full")
final class DeployedArtifactsTest {
  private static final List<String> OFFERED =
      List.of(
          "floe-streams",
          "floe-client",
          "floe-gateway",
          "floe-embedded",
          "floe-journal",
          "floe-persistence",
          "floe-schemas",
          "floe-tables",
          "floe-s3");

  private static final List<String> SHIPPED =
      List.of(
          ("actors admin-client api cli client consensus embedded gateway http journal model server"
                  + " mirror persistence s3 schemas security storage storage-io streams tables transport")
              .split(" ", -1));

  @TempDir private static Path directory;
  private static OutsideBuild build;
  private static Path repository;

  /// Deploys a copy of the compiled checkout, because other tests use the jars of the original.
  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void deploy() throws Exception {
    build = new OutsideBuild(directory);
    assumeFalse(
        "offline=true".equals(System.getProperty("floe.maven.mode")),
        "Maven does not deploy while it is offline");
    repository = directory.resolve("deployed");
    Path copy = directory.resolve("checkout");
    List<String> parts = new ArrayList<>(List.of("pom.xml"));
    for (String module : all("module", Release.CHECKOUT.resolve("pom.xml"))) {
      parts.add(module + "/pom.xml");
      if (SHIPPED.contains(Path.of(module).getFileName().toString())) {
        parts.addAll(List.of(module + "/src/main", module + "/target/classes"));
      }
    }
    for (String part : parts) {
      OutsideBuild.copy(Release.CHECKOUT.resolve(part), copy.resolve(part));
    }
    build.maven(
        copy,
        "deploy",
        "-Prelease",
        "--threads=2",
        "-DaltDeploymentRepository=test::" + repository.toUri(),
        "-Dmaven.main.skip",
        "-Dmaven.test.skip",
        "-Dmaven.install.skip");
  }

  @AfterAll
  static void unlink() throws IOException {
    build.close();
  }

  @Test
  void deploysOnlyTheShippedModulesTheirParentAndTheBom() throws IOException {
    try (Stream<Path> artifacts = Files.list(repository.resolve("io/floe"))) {
      assertThat(artifacts.map(artifact -> artifact.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(
              Stream.concat(Stream.of("floe", "floe-bom"), SHIPPED.stream().map("floe-"::concat))
                  .toList());
    }
  }

  @Test
  void everyJarHasSourcesAndJavadoc() throws IOException {
    for (String module : SHIPPED) {
      try (ZipFile sources = new ZipFile(deployed("floe-" + module, "-sources.jar").toFile());
          ZipFile javadoc = new ZipFile(deployed("floe-" + module, "-javadoc.jar").toFile())) {
        assertThat(sources.stream()).anyMatch(entry -> entry.getName().endsWith(".java"));
        assertThat(javadoc.getEntry("index.html")).as(module).isNotNull();
      }
    }
  }

  /// `floe-streams` is compiled for JDK 17, which has no Markdown comments.
  @Test
  void rendersMarkdownComments() throws IOException {
    try (ZipFile javadoc = new ZipFile(deployed("floe-streams", "-javadoc.jar").toFile())) {
      assertThat(javadoc.getInputStream(javadoc.getEntry("io/floe/client/Consumer.html")))
          .asString(StandardCharsets.UTF_8)
          .containsPattern("(?s)<div class=\"block\">.*?<code>")
          .doesNotContain("`");
    }
  }

  @Test
  void theBomManagesOnlyTheOfferedArtifacts() throws IOException {
    Path bom = deployed("floe-bom", ".pom");

    assertThat(bom).content().doesNotContain("<parent>");
    assertThat(all("artifactId", bom))
        .filteredOn(artifact -> !artifact.equals("floe-bom") && !artifact.endsWith("-plugin"))
        .containsExactlyInAnyOrderElementsOf(OFFERED);
  }

  @Test
  void anApplicationBuildsWithTheVersionsOfTheBom() throws Exception {
    Path project = Files.createDirectory(directory.resolve("application"));
    String dependencies =
        OFFERED.stream()
            .map(
                "<dependency><groupId>io.floe</groupId><artifactId>%s</artifactId></dependency>"
                    ::formatted)
            .collect(Collectors.joining());
    Files.writeString(
        project.resolve("pom.xml"),
        """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <groupId>example</groupId><artifactId>application</artifactId><version>1</version>
          <properties><maven.compiler.release>25</maven.compiler.release></properties>
          <repositories><repository><id>test</id><url>%s</url></repository></repositories>
          <dependencyManagement><dependencies><dependency>
            <groupId>io.floe</groupId><artifactId>floe-bom</artifactId><version>%s</version>
            <type>pom</type><scope>import</scope>
          </dependency></dependencies></dependencyManagement>
          <dependencies>%s</dependencies>
          <build><plugins>
            <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
            <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.14.0</version></plugin>
          </plugins></build>
        </project>
        """
            .formatted(repository.toUri(), OutsideBuild.version(), dependencies));
    Files.writeString(
        Files.createDirectories(project.resolve("src/main/java")).resolve("Application.java"),
        """
        class Application {
          io.floe.client.Consumer streams;
          io.floe.client.embedded.EmbeddedFloe client;
          io.floe.embedded.EmbeddedLog embedded;
          io.floe.journal.FloeJournal journal;
        }
        """);

    // A mirror of all repositories would hide this one, unless it has a mirror of its own.
    Path settings =
        Files.writeString(
            directory.resolve("settings.xml"),
            "<settings><mirrors><mirror><id>test</id><mirrorOf>test</mirrorOf><url>"
                + repository.toUri()
                + "</url></mirror></mirrors></settings>");
    String option = OutsideBuild.userSettings().isPresent() ? "--global-settings" : "--settings";

    build.maven(project, option, settings.toString(), "compile");

    assertThat(project.resolve("target/classes/Application.class")).exists();
  }

  /// The file of an artifact whose name ends in `suffix`. A snapshot's name holds a timestamp.
  private static Path deployed(String artifact, String suffix) throws IOException {
    Path version = repository.resolve(Path.of("io", "floe", artifact, OutsideBuild.version()));
    try (Stream<Path> files = Files.list(version)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .findFirst()
          .orElseThrow(() -> new AssertionError(artifact + " has no " + suffix));
    }
  }

  private static List<String> all(String element, Path pom) throws IOException {
    return Pattern.compile("<" + element + ">(.+?)<")
        .matcher(Files.readString(pom))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
