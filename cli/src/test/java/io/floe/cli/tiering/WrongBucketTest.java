package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.cli.CommandRun;
import io.floe.cli.output.ExitCodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe doctor` on a node whose `floe.tiering.url` names a bucket that does not exist.
final class WrongBucketTest {
  private static final String SECRET = "very-secret";

  /// A new cluster lists the store, and one that has a restore point reads its marker. Neither may
  /// take the missing bucket for a missing object.
  @Test
  void theDoctorNamesTheMissingBucketBeforeAndAfterTheFirstRestorePoint(
      @TempDir Path store, @TempDir Path files) throws Exception {
    HttpServer s3 =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    s3.createContext("/", WrongBucketTest::noSuchBucket);
    s3.start();
    Config wrong = wrongBucket(s3, files);
    AtomicReference<Config> settings = new AtomicReference<>(wrong);
    try (TieredNode node = new TieredNode(store, 1, (_, _) -> settings.get())) {
      node.start(1);
      assertDiagnosed(node, files, "cannot list s3://florr/prod/clusters/");

      settings.set(ConfigFactory.empty());
      node.restart();
      node.awaitPoint();
      eventually(
          "a healthy node",
          () -> node.node(1).admin().health(Caller.NODE).toCompletableFuture().join().isHealthy());

      settings.set(wrong);
      node.restart();
      assertDiagnosed(
          node, files, "cannot read s3://florr/prod/clusters/" + node.metadata().clusterId());
    } finally {
      s3.stop(0);
    }
  }

  private static void assertDiagnosed(TieredNode node, Path files, String request)
      throws Exception {
    eventually("the finding", () -> node.findings().contains("OBJECT_STORE_UNUSABLE"));

    CommandRun doctor = CommandRun.of(files, "doctor", "--bootstrap", node.bootstrap());

    assertThat(doctor.out())
        .startsWith("NOT HEALTHY: 1 error")
        .contains(
            "ERROR  the object store cannot be used ("
                + request
                + ": the bucket florr does not exist (404 NoSuchBucket)) on node 1",
            "floe config check")
        .doesNotContain(SECRET, "restore points fail");
    assertThat(doctor.err()).contains("the cluster is not healthy");
    assertThat(doctor.exitCode()).isEqualTo(ExitCodes.FAILURE);
  }

  private static Config wrongBucket(HttpServer s3, Path files) throws IOException {
    Path credentials =
        Files.writeString(
            files.resolve("credentials"),
            "[default]\naws_access_key_id=id\naws_secret_access_key=" + SECRET);
    return ConfigFactory.parseMap(
            Map.of(
                "url", "s3://florr/prod",
                "s3.endpoint", "http://127.0.0.1:" + s3.getAddress().getPort(),
                "s3.region", "us-east-1",
                "s3.path-style", "true",
                "s3.credentials-file", credentials.toString()))
        .atPath("floe.tiering");
  }

  private static void noSuchBucket(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      byte[] body = "<Error><Code>NoSuchBucket</Code></Error>".getBytes(UTF_8);
      exchange.sendResponseHeaders(404, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
