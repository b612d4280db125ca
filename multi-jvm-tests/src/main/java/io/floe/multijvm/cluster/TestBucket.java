package io.floe.multijvm.cluster;

import io.floe.actors.node.FreePorts;
import io.floe.testsupport.objects.FaultProxy;
import io.floe.testsupport.objects.SeaweedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The object store of a [TestCluster]: a bucket on SeaweedFS, behind a proxy that injects faults.
public final class TestBucket implements AutoCloseable {
  /// What to tell the user unless [#isInstalled].
  public static final String MISSING =
      "SeaweedFS is not installed: put 'weed' on the PATH, or micromamba to have it installed";

  private static final String REGION = "us-east-1";

  private final SeaweedServer server;
  private final FaultProxy proxy;
  private final Path credentials;
  private final Thread shutdownHook;

  private TestBucket(SeaweedServer server, FaultProxy proxy, Path credentials) {
    this.server = server;
    this.proxy = proxy;
    this.credentials = credentials;
    shutdownHook = new Thread(server::close, "stop-seaweedfs");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  public static boolean isInstalled() {
    return SeaweedServer.findProgram().isPresent();
  }

  /// @param host the IP address at which the nodes reach this process
  static TestBucket start(Path directory, String host) throws IOException, InterruptedException {
    Path program = SeaweedServer.findProgram().orElseThrow(() -> new IOException(MISSING));
    Path credentials =
        Files.writeString(
            Files.createDirectories(directory).resolve("credentials"),
            "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                .formatted(SeaweedServer.ACCESS_KEY, SeaweedServer.SECRET_KEY));
    SeaweedServer server = SeaweedServer.start(program, directory, FreePorts::next);
    try {
      server.createBucket("floe");
      return new TestBucket(
          server, new FaultProxy(InetAddress.getByName(host), server.port()), credentials);
    } catch (IOException | InterruptedException e) {
      server.close();
      throw e;
    }
  }

  public FaultProxy proxy() {
    return proxy;
  }

  List<String> nodeArguments() {
    return Stream.concat(store("floe.tiering", "matrix"), store("floe.tables", "lake")).toList();
  }

  private Stream<String> store(String section, String prefix) {
    return Stream.of(
            "url=s3://floe/" + prefix,
            "s3.endpoint=" + proxy.endpoint(),
            "s3.region=" + REGION,
            "s3.path-style=true",
            "s3.credentials-file=" + credentials)
        .map(setting -> "--set=" + section + "." + setting);
  }

  /// What pyiceberg and Iceberg for Java need to read the tables, past the proxy. Without a region
  /// or a key, they would look for one elsewhere.
  public Map<String, String> readerProperties() {
    return Map.of(
        "s3.endpoint",
        "http://127.0.0.1:" + server.port(),
        "s3.path-style-access",
        "true",
        "s3.access-key-id",
        SeaweedServer.ACCESS_KEY,
        "s3.secret-access-key",
        SeaweedServer.SECRET_KEY,
        "client.region",
        REGION);
  }

  /// A node would otherwise send its requests to the HTTP proxy of the user's environment.
  Map<String, String> nodeEnvironment() {
    String host = proxy.endpoint().getHost();
    return Map.of("no_proxy", host, "NO_PROXY", host);
  }

  @Override
  public void close() throws IOException {
    server.close();
    proxy.close();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }
}
