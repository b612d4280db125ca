package io.floe.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.storage.objects.S3Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Responses that SeaweedFS does not give, and unusable credentials.
class S3ResponsesTest {
  private static final String SECRET = "very-secret";

  private HttpServer server;
  private Path credentials;
  private S3ObjectStore store;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id=id\naws_secret_access_key=" + SECRET);
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    store =
        new S3ObjectStore(new S3Settings("s3://floe", endpoint, "eu-west-1", true, credentials));
  }

  @AfterEach
  void stop() {
    store.close();
    server.stop(0);
  }

  private void respond(int status, String body) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
  }

  private void read() throws ObjectStoreException {
    store.get("a", 2, List.of(ByteBuffer.allocate(2)));
  }

  private static void assertFails(Kind kind, String message, ThrowingCallable call) {
    ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, call);
    assertThat(failure).hasMessageContaining(message).hasMessageNotContaining(SECRET).hasNoCause();
    assertThat(failure.kind()).isEqualTo(kind);
  }

  @ParameterizedTest
  @CsvSource({
    "404, NoSuchKey, NOT_FOUND, s3://floe/a",
    "404, , MISCONFIGURED, the endpoint does not serve this bucket (404",
    "301, PermanentRedirect, MISCONFIGURED, not in the region eu-west-1",
    "400, AuthorizationHeaderMalformed, MISCONFIGURED, not in the region eu-west-1",
    "403, " + SECRET + ", DENIED, access is denied (403)"
  })
  void namesTheProblemWithoutTheServersText(int status, String code, Kind kind, String message) {
    respond(
        status,
        code == null
            ? "<html>Not Found</html>"
            : "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, SECRET));

    assertFails(kind, message, this::read);
  }

  @Test
  void refusesAWholeObjectInPlaceOfARange() {
    respond(200, "0123456789");

    assertFails(Kind.MISCONFIGURED, "did not send bytes 2-3", this::read);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
        "<html>Welcome</html>"
      })
  void refusesAListingThatMayBeIncomplete(String body) {
    respond(200, body);

    assertFails(Kind.UNAVAILABLE, "listing is incomplete", () -> store.list("", (_, _) -> {}));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SECRET,
        "[default]\n" + SECRET,
        "[other]\naws_access_key_id=id\naws_secret_access_key=" + SECRET,
        "[default]\ncredential_process=false"
      })
  void namesAnUnusableCredentialsFile(String content) throws IOException {
    Files.writeString(credentials, content);

    assertFails(Kind.DENIED, credentials.toString(), this::read);
  }

  @Test
  void namesAMissingCredentialsFile() throws IOException {
    Files.delete(credentials);

    assertFails(Kind.DENIED, credentials + " cannot be read", this::read);
  }
}
