package io.floe.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.actors.node.FreePorts;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.storage.objects.S3Settings;
import io.floe.testsupport.objects.FaultProxy;
import io.floe.testsupport.objects.ObjectStoreContract;
import io.floe.testsupport.objects.SeaweedServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Against SeaweedFS, through a proxy.
@Tag("full")
class S3ObjectStoreTest extends ObjectStoreContract {
  @TempDir static Path directory;
  private static SeaweedServer server;

  private FaultProxy proxy;
  private S3ObjectStore store;

  @BeforeAll
  static void start() throws Exception {
    Optional<Path> program = SeaweedServer.findProgram();
    if (program.isEmpty()) {
      System.out.println("SKIPPED S3: install SeaweedFS, or micromamba to have it installed");
    }
    assumeTrue(program.isPresent(), "SeaweedFS is not installed");
    server = SeaweedServer.start(program.get(), directory, FreePorts::next);
    writeCredentials(SeaweedServer.ACCESS_KEY, SeaweedServer.SECRET_KEY);
    server.createBucket("floe");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static void writeCredentials(String id, String secret) throws IOException {
    Files.writeString(
        directory.resolve("credentials"),
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n".formatted(id, secret));
  }

  private static S3Settings settings(String url, URI endpoint) {
    return new S3Settings(url, endpoint, "us-east-1", true, directory.resolve("credentials"));
  }

  @BeforeEach
  void connect() throws IOException {
    writeCredentials(SeaweedServer.ACCESS_KEY, SeaweedServer.SECRET_KEY);
    proxy = new FaultProxy(server.port());
    store = new S3ObjectStore(settings("s3://floe/test/" + UUID.randomUUID(), proxy.endpoint()));
  }

  @AfterEach
  void disconnect() throws IOException {
    store.close();
    proxy.close();
  }

  @Override
  protected ObjectStore store() {
    return store;
  }

  @Test
  void worksWithoutTheProxy() throws Exception {
    URI endpoint = URI.create("http://127.0.0.1:" + server.port());
    try (S3ObjectStore direct = new S3ObjectStore(settings("s3://floe", endpoint))) {
      direct.put("direct/a", ObjectBody.of(BYTES));

      assertThat(get(direct, "direct/a", 0, BYTES.length)).isEqualTo(BYTES);
      assertThat(keys(direct, "direct/")).containsExactly("direct/a");
    }
  }

  @Test
  void repeatsRefusedAndTruncatedRequests() throws Exception {
    proxy.delayEach(30);
    proxy.refuse(2);
    store.put("a", ObjectBody.of(BYTES));
    proxy.refuse(1);
    proxy.truncate(2);

    assertThat(get(store, "a", 0, BYTES.length)).isEqualTo(BYTES);
    assertThat(proxy.requests()).isEqualTo(7);
  }

  @Test
  void takesNoOutageForAMissingOrShortObject() throws Exception {
    store.put("a", ObjectBody.of(BYTES));

    proxy.truncate(S3Clients.ATTEMPTS);
    assertFails(Kind.UNAVAILABLE, "/a", () -> get(store, "a", 0, BYTES.length));
    proxy.refuse(S3Clients.ATTEMPTS);
    assertFails(Kind.UNAVAILABLE, "503 SlowDown", () -> get(store, "a", 0, 1));
    proxy.truncate(S3Clients.ATTEMPTS);
    assertFails(Kind.UNAVAILABLE, "cannot list", () -> keys(store, ""));
  }

  @Test
  void followsThePagesOfAListing() throws Exception {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      all.add("p/" + i / 3 + "/" + i);
      store.put(all.getLast(), ObjectBody.of(new byte[1]));
    }
    proxy.limitPages(2);
    int before = proxy.requests();

    assertThat(keys(store, "p/")).isEqualTo(all);
    assertThat(proxy.requests() - before).isEqualTo(4);
  }

  @Test
  void namesAMissingBucket() {
    try (S3ObjectStore other = new S3ObjectStore(settings("s3://absent", proxy.endpoint()))) {
      assertFails(Kind.MISCONFIGURED, "bucket absent does not exist", () -> keys(other, ""));
    }
  }

  @Test
  void namesWrongCredentialsAndTakesNewOnesWithoutARestart() throws Exception {
    writeCredentials("nobody", SeaweedServer.SECRET_KEY);
    assertFails(Kind.DENIED, "the access key is unknown", () -> keys(store, ""));
    writeCredentials(SeaweedServer.ACCESS_KEY, "wrong-secret");
    assertFails(Kind.DENIED, "the secret key is wrong", () -> keys(store, ""));
    assertThatThrownBy(() -> keys(store, "")).hasMessageNotContaining("wrong-secret").hasNoCause();

    writeCredentials(SeaweedServer.ACCESS_KEY, SeaweedServer.SECRET_KEY);
    assertThat(keys(store, "")).isEmpty();
  }
}
