package io.floe.testsupport.objects;

import io.floe.testsupport.Waits;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A real S3 server on loopback: SeaweedFS, with one user and no bucket.
public final class SeaweedServer implements AutoCloseable {
  public static final String ACCESS_KEY = "floe-test";
  public static final String SECRET_KEY = "floe-test-secret-7f3a";

  private static final List<String> SERVICES = List.of("master", "volume", "filer", "s3");

  /// It stops by itself if the test's JVM is killed. A matrix run can take over half an hour.
  private static final String LIFETIME = "2h";

  private final Process process;
  private final int port;
  private final int filerPort;

  private SeaweedServer(Process process, int port, int filerPort) {
    this.filerPort = filerPort;
    this.process = process;
    this.port = port;
  }

  /// The program that `./floe test --full` has installed, or one on the `PATH`.
  public static Optional<Path> findProgram() {
    return Stream.concat(
            Stream.of(System.getProperty("floe.root") + "/target/seaweedfs/bin"),
            Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)))
        .map(directory -> Path.of(directory, "weed"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Returns when the S3 port takes connections. The log is `weed.log` in the directory.
  ///
  /// @param freePort `FreePorts::next`, which this module cannot depend on
  public static SeaweedServer start(Path program, Path directory, IntSupplier freePort)
      throws IOException {
    Path users =
        Files.writeString(
            directory.resolve("users.json"),
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                .formatted(ACCESS_KEY, SECRET_KEY));
    List<String> command =
        new ArrayList<>(
            List.of(
                "timeout",
                LIFETIME,
                program.toString(),
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=0",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + users,
                "-filer.localSocket=filer.sock",
                "-s3.localSocket=s3.sock"));
    List<Integer> ports = IntStream.generate(freePort).limit(2L * SERVICES.size()).boxed().toList();
    for (int i = 0; i < SERVICES.size(); i++) {
      command.add("-" + SERVICES.get(i) + ".port=" + ports.get(2 * i));
      command.add("-" + SERVICES.get(i) + ".port.grpc=" + ports.get(2 * i + 1));
    }
    Path log = directory.resolve("weed.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // Neither a proxy nor the user's own credentials may reach it.
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("TMPDIR", directory.toString());
    SeaweedServer server =
        new SeaweedServer(
            builder.start(), ports.get(ports.size() - 2), ports.get(ports.size() - 4));
    boolean isUp = false;
    try {
      Waits.eventually(() -> !server.process.isAlive() || server.isListening());
      isUp = server.process.isAlive();
    } finally {
      if (!isUp) {
        server.close();
      }
    }
    if (!isUp) {
      throw new IOException("SeaweedFS did not start:\n" + Files.readString(log));
    }
    return server;
  }

  private boolean isListening() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  /// A bucket is a directory of the filer.
  public void createBucket(String name) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + filerPort + "/buckets/" + name + "/"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .build()
            .send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 201) {
      throw new IOException("bucket " + name + " was not created: " + response.body());
    }
  }

  public int port() {
    return port;
  }

  /// Kills it, because a graceful stop takes ten seconds.
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroy();
    process.onExit().join();
  }
}
