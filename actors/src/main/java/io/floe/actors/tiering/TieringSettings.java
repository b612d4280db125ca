package io.floe.actors.tiering;

import com.typesafe.config.Config;
import io.floe.consensus.tiering.PointWriter;
import io.floe.model.ObjectKey;
import io.floe.storage.objects.DirectoryObjectStore;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.S3Provider;
import io.floe.storage.objects.S3Settings;
import io.floe.storage.objects.StoreProbe;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The section `floe.tiering`, whose ranges `NodeSettingsCheck` checks.
///
/// @param s3 null for a directory
public record TieringSettings(
    String url, @Nullable S3Settings s3, PointWriter.Settings points, long cacheBytes) {
  private static final String AWS_DEFAULT = "aws-default";

  /// Null if `floe.tiering.url` is empty.
  ///
  /// Errors: `IllegalArgumentException`, which never quotes a URL, because it may hold a password.
  public static @Nullable TieringSettings of(Config config) {
    Config section = config.getConfig("floe.tiering");
    String url = section.getString("url").strip();
    if (url.isEmpty()) {
      return null;
    }
    Config s3 = section.getConfig("s3");
    boolean isDirectory = FileUrl.parse(url) != null;
    if (isDirectory) {
      if (Stream.of("endpoint", "region", "credentials-file", "credentials")
              .anyMatch(key -> !s3.getString(key).isEmpty())
          || s3.getBoolean("path-style")) {
        throw new IllegalArgumentException(
            "floe.tiering.url is a directory, so floe.tiering.s3 would have no effect");
      }
    } else if (!url.startsWith("s3://")) {
      throw new IllegalArgumentException(
          "floe.tiering.url must be s3://BUCKET[/PREFIX] or file:///DIRECTORY");
    }
    return new TieringSettings(
        url,
        isDirectory ? null : s3(url, s3),
        new PointWriter.Settings(
            section.getDuration("interval").toMillis(),
            section.getInt("points-kept"),
            section.getDuration("sweep-interval").toMillis()),
        section.getBytes("cache-bytes"));
  }

  private static S3Settings s3(String url, Config s3) {
    String file = s3.getString("credentials-file");
    String search = s3.getString("credentials");
    if (!search.equals(file.isEmpty() ? AWS_DEFAULT : "")) {
      throw new IllegalArgumentException(
          "an s3:// url needs either floe.tiering.s3.credentials-file or floe.tiering.s3.credentials = "
              + AWS_DEFAULT);
    }
    if (s3.getString("region").isEmpty()) {
      throw new IllegalArgumentException(
          "an s3:// url needs floe.tiering.s3.region; most other servers than AWS take us-east-1");
    }
    if (ServiceLoader.load(S3Provider.class).stream().findAny().isEmpty()) {
      throw new IllegalArgumentException("an s3:// url needs io.floe:floe-s3 on the class path");
    }
    String endpoint = s3.getString("endpoint");
    try {
      return new S3Settings(
          url,
          endpoint.isEmpty() ? null : new URI(endpoint),
          s3.getString("region"),
          s3.getBoolean("path-style"),
          file.isEmpty() ? null : Path.of(file));
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException("floe.tiering.s3.endpoint is not a URL");
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("floe.tiering: " + e.getMessage(), e);
    }
  }

  /// Makes no request.
  public ObjectStore openStore() {
    return s3 == null
        ? new DirectoryObjectStore(Objects.requireNonNull(FileUrl.parse(url)).directory())
        : ServiceLoader.load(S3Provider.class).findFirst().orElseThrow().open(s3);
  }

  /// Tries every request that a node needs, and returns why one failed, or null.
  public @Nullable String storeProblem(Consumer<String> warnings) {
    try (ObjectStore store = openStore()) {
      store.list(ObjectKey.MARKERS, (_, _) -> {});
      StoreProbe.run(store);
      if (store.keepsDeletedObjects()) {
        warnings.accept(
            "the bucket is versioned, so deleted objects stay until a lifecycle rule expires"
                + " noncurrent versions and delete markers; see docs/operating/object-stores.md");
      }
      return null;
    } catch (ObjectStoreException e) {
      return e.getMessage();
    }
  }
}
