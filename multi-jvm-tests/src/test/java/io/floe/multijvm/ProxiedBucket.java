package io.floe.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.actors.node.FreePorts;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.testsupport.objects.FaultProxy;
import io.floe.testsupport.objects.SeaweedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A bucket on SeaweedFS, which nodes reach through a proxy that can inject faults.
record ProxiedBucket(SeaweedServer server, FaultProxy proxy, Path credentials)
    implements AutoCloseable {
  /// For a command that lists or reads all objects. It takes them one at a time, and each request
  /// passes the proxy.
  static final Duration SCAN_LIMIT = Duration.ofMinutes(4);

  /// Skips the test if SeaweedFS is not installed.
  static ProxiedBucket start(Path directory) throws Exception {
    Optional<Path> program = SeaweedServer.findProgram();
    if (program.isEmpty()) {
      System.out.println("SKIPPED S3: install SeaweedFS, or micromamba to have it installed");
    }
    assumeTrue(program.isPresent(), "SeaweedFS is not installed");
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                .formatted(SeaweedServer.ACCESS_KEY, SeaweedServer.SECRET_KEY));
    SeaweedServer server =
        SeaweedServer.start(
            program.get(), Files.createDirectories(directory.resolve("seaweed")), FreePorts::next);
    try {
      server.createBucket("floe");
      return new ProxiedBucket(server, new FaultProxy(server.port()), credentials);
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  Map<String, String> settings() {
    return Map.of(
        "floe.tiering.url", "s3://floe/prod",
        "floe.tiering.s3.endpoint", proxy.endpoint().toString(),
        "floe.tiering.s3.region", "us-east-1",
        "floe.tiering.s3.path-style", "true",
        "floe.tiering.s3.credentials-file", credentials.toString());
  }

  ClusterOptions configure(ClusterOptions options) {
    ClusterOptions result = options;
    for (Map.Entry<String, String> setting : settings().entrySet()) {
      result = result.with(setting.getKey(), setting.getValue());
    }
    return result;
  }

  /// Runs `floe` with the bucket's settings after these arguments.
  Commands.Result floe(String... arguments) throws InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    settings()
        .forEach(
            (key, value) -> {
              if (all.stream().noneMatch(given -> given.startsWith(key + "="))) {
                all.addAll(List.of("--set", key + "=" + value));
              }
            });
    return Commands.floe(SCAN_LIMIT, "", all.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    server.close();
  }
}
