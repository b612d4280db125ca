package io.floe.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/// The recordings of one release: a directory in `tooling/compatibility/releases`.
record Release(Path directory) {
  /// The checkout whose code is running: today's in a test, the release's in [RecordRelease].
  static final Path CHECKOUT =
      Path.of(Objects.requireNonNull(System.getProperty("floe.root"), "-Dfloe.root is not set"));

  /// For `@MethodSource`.
  static final String ALL = "io.floe.compatibility.Release#all";

  static final String FOR_THIS_SUITE = "io.floe.compatibility.Release#forThisSuite";

  static final String WITH_INTERFACES = "io.floe.compatibility.Release#withInterfaces";

  static final String FIRST = "f4bb073f";

  /// Recorded refusals of input that is valid today. No working program relies on them.
  private static final Set<String> LIFTED_REFUSALS = Set.of("floe start --node-id 0 exits with 2");

  /// The default suite has every release. The full suite adds the format versions between them.
  static List<Release> forThisSuite() throws IOException {
    return Boolean.getBoolean("floe.test.full") ? all() : withInterfaces();
  }

  /// The release whose data was written last.
  static Release newest() throws IOException {
    List<Release> releases = withInterfaces();
    Release newest = releases.getFirst();
    for (Release release : releases) {
      if (release.recordedMillis() > newest.recordedMillis()) {
        newest = release;
      }
    }
    return newest;
  }

  private long recordedMillis() throws IOException {
    try (ZipFile fixture = new ZipFile(file(RecordRelease.ONE_NODE).toFile())) {
      return fixture.entries().nextElement().getTime();
    }
  }

  /// Those of [#forThisSuite] that have this recording: at least one.
  static List<Release> forThisSuiteWith(String name) throws IOException {
    return having(forThisSuite(), name);
  }

  /// Leaves out the recordings that hold only stored data.
  static List<Release> withInterfaces() throws IOException {
    return with(RecordRelease.JAVA_API);
  }

  /// The releases that have this recording: at least one.
  static List<Release> with(String name) throws IOException {
    return having(all(), name);
  }

  private static List<Release> having(List<Release> candidates, String name) {
    List<Release> releases =
        candidates.stream().filter(release -> Files.exists(release.file(name))).toList();
    if (releases.isEmpty()) {
      throw new IllegalStateException("no release has " + name);
    }
    return releases;
  }

  static List<Release> all() throws IOException {
    try (Stream<Path> directories =
        Files.list(CHECKOUT.resolve("tooling/compatibility/releases"))) {
      return directories.filter(Files::isDirectory).sorted().map(Release::new).toList();
    }
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  List<String> lines(String name) throws IOException {
    List<String> lines = Files.readAllLines(file(name));
    if (lines.isEmpty()) {
      throw new IllegalStateException(file(name) + " is empty");
    }
    return lines;
  }

  /// The lines of a recording that today's code no longer yields. Additions are allowed.
  List<String> missingFrom(Collection<String> today, String name) throws IOException {
    Set<String> kept = Set.copyOf(today);
    return lines(name).stream()
        .filter(line -> !kept.contains(line) && !LIFTED_REFUSALS.contains(line))
        .toList();
  }

  @Override
  public String toString() {
    return String.valueOf(directory.getFileName());
  }
}
