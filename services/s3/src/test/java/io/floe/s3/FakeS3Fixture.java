package io.floe.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.storage.objects.S3Settings;
import io.floe.testsupport.objects.FakeS3;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.util.Throwables;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Stores on a [FakeS3], which see only the test's own variables and properties.
abstract class FakeS3Fixture {
  static final String SECRET = "very-secret";
  static final String KEYS =
      "[default]\naws_access_key_id=FILE\naws_secret_access_key=" + SECRET + "\n";
  static final Duration LONG = Duration.ofMinutes(2);

  final Map<String, String> variables = new HashMap<>();
  final Properties properties = new Properties();
  private final List<ObjectStore> opened = new ArrayList<>();

  @TempDir Path directory;
  FakeS3 server;
  Path keysFile;

  @BeforeEach
  final void startServer() throws IOException {
    server = new FakeS3();
    keysFile = Files.writeString(directory.resolve("keys"), KEYS);
  }

  @AfterEach
  final void stopServer() {
    server.close();
    opened.forEach(ObjectStore::close);
  }

  ObjectStore open() {
    return open(server.endpoint(), keysFile, LONG, LONG);
  }

  ObjectStore open(
      URI endpoint, @Nullable Path file, Duration stallLimit, Duration credentialsLimit) {
    S3Settings settings = new S3Settings("s3://floe/prod", endpoint, "eu-west-1", true, file);
    opened.add(
        new S3ObjectStore(
            settings, new Environment(variables, properties), stallLimit, credentialsLimit));
    return opened.getLast();
  }

  static String read(ObjectStore store, String key, int position, int sizeBytes)
      throws ObjectStoreException {
    byte[] bytes = new byte[sizeBytes];
    store.get(key, position, List.of(ByteBuffer.wrap(bytes)));
    return new String(bytes, UTF_8);
  }

  static void assertFails(Kind kind, String message, ThrowingCallable call) {
    ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, call);
    assertThat(failure).hasMessageContaining(message);
    assertThat(Throwables.getStackTrace(failure)).doesNotContain(SECRET);
    assertThat(failure.kind()).as("%s", failure).isEqualTo(kind);
  }
}
