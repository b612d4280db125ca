package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.floe.client.testkit.FloeTestKit;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application that depends on `floe-streams` alone builds with Maven and runs on JDK 17 and
/// later, without JVM flags.
final class StreamsApplicationTest {
  private static final int CLASS_FILE_VERSION_OF_JDK_17 = 61;
  private static final Path THIS_JDK = Path.of(System.getProperty("java.home"));

  @TempDir private static Path directory;
  private static List<Path> classPath;
  private static FloeTestKit node;

  @BeforeAll
  static void buildTheApplicationAndStartANode() throws Exception {
    node = FloeTestKit.start();
    try (OutsideBuild build = new OutsideBuild(directory)) {
      classPath =
          build.compile(
              Release.CHECKOUT.resolve("tooling/compatibility/streams-application"),
              "floe-streams");
    }
  }

  @AfterAll
  static void stopTheNode() {
    node.close();
  }

  @Test
  void resolvesNothingOfTheServer() {
    List<String> jars =
        jars().stream().map(jar -> jar.getFileName().toString().split("[-_]\\d", 2)[0]).toList();

    assertThat(jars)
        .filteredOn(jar -> jar.startsWith("floe-"))
        .containsExactlyInAnyOrder("floe-streams", "floe-api", "floe-model");
    assertThat(jars)
        .contains("pekko-stream")
        .noneMatch(jar -> jar.matches("(aeron|agrona|kafka|pekko-(cluster|remote|persistence)).*"));
  }

  @Test
  void resolvesOnlyClassesThatJdk17Loads() throws IOException {
    List<String> tooNew = new ArrayList<>();
    for (Path jar : jars()) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : zip.stream().toList()) {
          if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/")) {
            try (InputStream in = zip.getInputStream(entry)) {
              if (ByteBuffer.wrap(in.readNBytes(8)).getShort(6) > CLASS_FILE_VERSION_OF_JDK_17) {
                tooNew.add(entry.getName());
              }
            }
          }
        }
      }
    }
    assertThat(tooNew).isEmpty();
  }

  @Test
  void producesConsumesAndCommitsOnThisJdk() throws Exception {
    runOn(THIS_JDK, Runtime.version().feature());
  }

  @Test
  void producesConsumesAndCommitsOnJdk17() throws Exception {
    runOn(jdk17(), 17);
  }

  private static void runOn(Path jdk, int version) throws Exception {
    String topic = "on-jdk-" + version;
    node.createTopic(topic, 1);
    ProcessBuilder application =
        new ProcessBuilder(
            jdk.resolve("bin/java").toString(),
            "-cp",
            classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
            "example.Application",
            node.bootstrap(),
            topic);
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(application.environment()::remove);

    assertThat(OutsideBuild.run(application, directory.resolve(topic + ".log")))
        .containsSubsequence(
            "JDK " + version,
            "first member read [NONE, GZIP, SNAPPY]",
            "second member read [LZ4, ZSTD]")
        .anyMatch(line -> line.startsWith("ClientSettings.member needs Pekko Cluster"));
  }

  private static List<Path> jars() {
    return classPath.subList(1, classPath.size());
  }

  /// `JAVA17_HOME`, or a JDK 17 beside this one or in `/usr/lib/jvm`. Skips the test without one.
  private static Path jdk17() throws IOException {
    String home = System.getenv("JAVA17_HOME");
    if (home != null) {
      return Path.of(home);
    }
    for (Path parent : List.of(THIS_JDK.getParent(), Path.of("/usr/lib/jvm"))) {
      try (Stream<Path> jdks = Files.isDirectory(parent) ? Files.list(parent) : Stream.empty()) {
        for (Path jdk : jdks.sorted().toList()) {
          Path release = jdk.resolve("release");
          if (Files.isRegularFile(release)
              && Files.readString(release).contains("JAVA_VERSION=\"17")) {
            return jdk;
          }
        }
      }
    }
    String reason = "Not running the client on JDK 17: none was found. Set JAVA17_HOME.";
    System.out.println(reason);
    return abort(reason);
  }
}
