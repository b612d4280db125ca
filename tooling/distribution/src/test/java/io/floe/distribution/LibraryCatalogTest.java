package io.floe.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LibraryCatalogTest {
  private static final Path LICENSES =
      Launcher.home().resolve("tooling/distribution/src/main/licenses");

  /// The test libraries, by their directories in a Maven repository.
  private static final String NOT_SHIPPED =
      ".*/(junit|opentest4j|apiguardian|assertj|awaitility|hamcrest|bytebuddy|surefire)/.*";

  private final LibraryCatalog catalog = new LibraryCatalog(LICENSES);

  /// The command's libraries, where Maven keeps them: in `GROUP/ARTIFACT/VERSION`.
  private List<Library> libraries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> entry.endsWith(".jar") && !entry.matches(NOT_SHIPPED))
        .map(Path::of)
        .filter(jar -> !jar.getFileName().toString().startsWith("floe-"))
        .map(catalog::identify)
        .toList();
  }

  @Test
  void knowsTheCoordinatesOfEveryLibraryOfTheCommand() {
    assertThat(libraries())
        .hasSizeGreaterThan(40)
        .allSatisfy(
            library ->
                assertThat(library.jar().getParent())
                    .endsWithRaw(
                        Path.of(
                            library.group().replace('.', '/'),
                            library.artifact(),
                            library.version())));
  }

  @Test
  void reproducesTheTermsAndNoticesOfEveryLibrary(@TempDir Path directory) throws IOException {
    new LicenseFiles(LICENSES).write(directory, libraries());

    assertThat(directory.resolve("zstd-jni/TERMS"))
        .content()
        .containsSubsequence(
            "Luben Karavelov", "Redistribution and use", "Meta Platforms", "Neither the name");
    assertThat(directory.resolve("pekko-actor_2.13/NOTICE")).content().contains("Apache Pekko");
    assertThat(directory.resolve("README")).content().contains("logback-core", "EPL-2.0");
  }

  @Test
  void refusesAJarWithoutAnEntry() {
    assertThatThrownBy(() -> catalog.identify(Path.of("lib/left-pad-1.0.jar")))
        .hasMessageStartingWith("the licence of left-pad-1.0.jar is unknown: add an entry to ");
  }
}
