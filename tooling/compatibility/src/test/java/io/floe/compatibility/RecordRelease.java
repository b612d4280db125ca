package io.floe.compatibility;

import io.floe.compatibility.ClusterFixtureWriter.Ending;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Records the release that is on the class path. Started by `tooling/compatibility/record`.
///
/// It writes only the files that are missing, so it never replaces a recording.
public final class RecordRelease {
  static final String ONE_NODE = "one-node.zip";
  static final String THREE_STOPPED = "three-nodes-stopped.zip";
  static final String THREE_KILLED = "three-nodes-killed.zip";
  static final String TIERED_NODE = "tiered-node.zip";
  static final String MIRROR_NODES = "mirror-nodes.zip";
  static final String TABLE_NODE = "table-node.zip";
  static final String EMBEDDED_CLOSED = "embedded-log-closed.zip";
  static final String EMBEDDED_UNCLOSED = "embedded-log-unclosed.zip";
  static final String JOURNAL = "journal.zip";
  static final String JAVA_API = "java-api.jar";
  static final String COMMAND_LINE = "command-line.txt";
  static final String CONFIGURATION = "configuration.txt";
  static final String LAUNCHER = "launcher.txt";
  static final String SESSION = "session.txt";
  static final String SLOW_SESSION = "session-slow.txt";
  static final String SECURED_SESSION = "session-secured.txt";
  static final String FEATURE_SESSION = "session-features.txt";
  static final String MONITORING = "monitoring.txt";
  static final String PACKAGING = "packaging.txt";
  static final String OPENAPI = "openapi.yaml";
  static final String HELM_VALUES = "helm-values.schema.json";

  static final Path HELM_SCHEMA = Release.CHECKOUT.resolve("docker/helm/floe/values.schema.json");

  private interface Recorder {
    void write(Path scratch, Path file) throws Exception;
  }

  private final Release release;

  private RecordRelease(Release release) {
    this.release = release;
  }

  public static void main(String[] arguments) {
    try {
      RecordRelease recorder =
          new RecordRelease(new Release(Files.createDirectories(Path.of(arguments[0]))));
      recorder.recordData();
      if (!List.of(arguments).contains("--data-only")) {
        recorder.recordInterfaces();
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace(System.err);
      System.exit(1);
    }
    System.exit(0);
  }

  private void recordInterfaces() throws Exception {
    record(JAVA_API, (_, file) -> OfferedApi.writeJar(OfferedApi.of(Release.CHECKOUT), file));
    record(COMMAND_LINE, (_, file) -> Files.write(file, CommandLineSyntax.observe()));
    record(CONFIGURATION, (_, file) -> Files.write(file, ConfigurationKeys.observe()));
    record(LAUNCHER, (scratch, file) -> Files.write(file, LauncherVariables.observe(scratch)));
    record(SESSION, (scratch, file) -> Files.write(file, OperatorSession.observe(scratch)));
    record(
        SLOW_SESSION, (scratch, file) -> Files.write(file, OperatorSession.observeSlow(scratch)));
    record(SECURED_SESSION, (scratch, file) -> Files.write(file, SecuredSession.observe(scratch)));
    if (FeatureLevels.highest() >= 10) {
      record(
          FEATURE_SESSION, (scratch, file) -> Files.write(file, FeatureSession.observe(scratch)));
    }
    record(MONITORING, (_, file) -> Files.write(file, MonitoringNames.observe()));
    record(PACKAGING, (scratch, file) -> Files.write(file, Packaging.observe(scratch)));
    record(OPENAPI, (_, file) -> Files.writeString(file, openApi()));
    record(HELM_VALUES, (_, file) -> Files.copy(HELM_SCHEMA, file));
  }

  /// The OpenAPI document on the class path.
  static String openApi() throws IOException {
    try (InputStream in = ClassLoader.getSystemResourceAsStream("io/floe/http/v1/openapi.yaml")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void recordData() throws Exception {
    record(EMBEDDED_CLOSED, (scratch, file) -> EmbeddedLogFixtureWriter.write(scratch, true, file));
    record(
        EMBEDDED_UNCLOSED, (scratch, file) -> EmbeddedLogFixtureWriter.write(scratch, false, file));
    record(JOURNAL, JournalFixtureWriter::write);
    record(
        ONE_NODE, (scratch, file) -> ClusterFixtureWriter.write(scratch, 1, Ending.STOPPED, file));
    record(
        THREE_STOPPED,
        (scratch, file) -> ClusterFixtureWriter.write(scratch, 3, Ending.STOPPED, file));
    record(
        THREE_KILLED,
        (scratch, file) -> ClusterFixtureWriter.write(scratch, 3, Ending.KILLED, file));
    if (FeatureLevels.highest() >= 7) {
      record(TIERED_NODE, ClusterFixtureWriter::writeTiered);
    }
    if (FeatureLevels.highest() >= 10) {
      record(MIRROR_NODES, MirrorFixture::write);
    }
    if (TableFixture.isSupported()) {
      record(TABLE_NODE, TableFixture::write);
    }
  }

  private void record(String name, Recorder recorder) throws Exception {
    if (Files.exists(release.file(name))) {
      return;
    }
    System.out.println("recording " + release.file(name));
    Path scratch = Files.createTempDirectory("floe-record");
    try {
      Path file = scratch.resolve(name);
      recorder.write(Files.createDirectory(scratch.resolve("data")), file);
      Files.move(file, release.file(name));
    } finally {
      delete(scratch);
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
