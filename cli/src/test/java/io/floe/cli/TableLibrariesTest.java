package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The libraries that tables add to the program. Without the exclusions in their POM, Hadoop would
/// bring its servers and its credential providers.
final class TableLibrariesTest {
  @Test
  void tablesAddExactlyTheseToTheProgram() throws IOException {
    Set<String> added = libraries("services/tables");
    added.retainAll(libraries("cli"));
    for (String other : List.of("services/schemas", "services/gateway", "services/s3")) {
      added.removeAll(libraries(other));
    }
    // The tests of tables run a catalog on the HTTP listener's server.
    added.removeIf(name -> name.matches("jetty-(http|io|server|util)"));

    assertThat(added)
        .containsExactlyInAnyOrder(
            "RoaringBitmap",
            "aircompressor",
            "commons-collections4",
            "hadoop-common",
            "hadoop-mapreduce-client-core",
            "hadoop-shaded-guava",
            "iceberg-api",
            "iceberg-bundled-guava",
            "iceberg-common",
            "iceberg-core",
            "iceberg-parquet",
            "jts-core",
            "parquet-avro",
            "parquet-column",
            "parquet-common",
            "parquet-encoding",
            "parquet-format-structures",
            "parquet-hadoop",
            "parquet-jackson",
            "parquet-variant",
            "stax2-api",
            "woodstox-core");
  }

  @ParameterizedTest
  @ValueSource(strings = {"client", "streams", "embedded"})
  void applicationsGetNoneOfThem(String library) throws IOException {
    assertThat(libraries("libraries/" + library))
        .isNotEmpty()
        .noneMatch(name -> name.matches("(iceberg|parquet|hadoop)-.*"));
  }

  /// The artifacts of others on a module's test class path, which the build has written.
  private static Set<String> libraries(String module) throws IOException {
    String classPath = Files.readString(Launcher.home().resolve(module, "target/checks-classpath"));
    return Stream.of(classPath.strip().split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).getFileName().toString())
        .filter(name -> name.endsWith(".jar") && !name.startsWith("floe-"))
        .map(name -> name.replaceFirst("-\\d.*", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
