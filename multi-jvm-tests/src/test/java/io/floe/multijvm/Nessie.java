package io.floe.multijvm;

import io.floe.actors.node.FreePorts;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The catalog server of `applications/nessie`, on loopback, with its commits in memory.
final class Nessie implements AutoCloseable {
  /// Ends a server that outlives the test's JVM.
  private static final String LIFETIME = "15m";

  private static final String S3 = "nessie.catalog.service.s3.default-options.";

  private final int port = FreePorts.next();
  private final Path log;
  private final Process process;

  /// @param s3 the properties with which Iceberg's clients reach the warehouse
  Nessie(Path jars, Path directory, String warehouse, Map<String, String> s3) throws IOException {
    Path home = Files.createDirectory(directory.resolve("nessie"));
    log = home.resolve("nessie.log");
    List<String> command = new ArrayList<>(Pyiceberg.isolated(home));
    command.addAll(List.of("timeout", LIFETIME));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    Stream.of(
            "user.home=" + home,
            "java.io.tmpdir=" + home,
            "quarkus.http.host=127.0.0.1",
            "quarkus.http.port=" + port,
            "quarkus.management.host=127.0.0.1",
            "quarkus.management.port=" + FreePorts.next(),
            "quarkus.otel.sdk.disabled=true",
            "quarkus.google.cloud.enable-metadata-server=false",
            "nessie.catalog.default-warehouse=lake",
            "nessie.catalog.warehouses.lake.location=" + warehouse,
            S3 + "endpoint=" + s3.get("s3.endpoint"),
            S3 + "region=" + s3.get("client.region"),
            S3 + "path-style-access=true",
            S3 + "request-signing-enabled=false",
            S3 + "access-key=urn:nessie-secret:quarkus:lake-key",
            "lake-key.name=" + s3.get("s3.access-key-id"),
            "lake-key.secret=" + s3.get("s3.secret-access-key"))
        .forEach(setting -> command.add("-D" + setting));
    try (var found = Files.newDirectoryStream(jars, "*-runner.jar")) {
      command.addAll(List.of("-jar", found.iterator().next().toString()));
    }
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /// Of its Iceberg REST catalog.
  String uri() {
    return "http://127.0.0.1:" + port + "/iceberg";
  }

  void awaitReady() throws IOException {
    Waits.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !process.isAlive() || Files.readString(log).contains("Listening on"));
    if (!process.isAlive()) {
      throw new IOException("Nessie did not start:\n" + Files.readString(log));
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
