package io.floe.tables.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.api.jobs.StopSignal;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectKeys;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/// The object store of `floe.tables.url`, addressed by the URLs that Iceberg's files contain.
///
/// Thread-safety: any thread that may block. Errors: [TableException].
///
/// @param root the URL before each key, with its last `/`
/// @param spool the local directory for files that are being written
/// @param stop fails every later call
public record Warehouse(ObjectStore store, String root, Path spool, StopSignal stop) {
  private static final int NAME_CHARS_MAX = 100;

  private interface Request<T> {
    T run() throws ObjectStoreException;
  }

  /// A directory that no other table has had.
  public String newLocation(String topic) {
    return root + newDirectoryName(topic);
  }

  /// The last part of a [#newLocation].
  public static String newDirectoryName(String topic) {
    String name = topic.substring(0, Math.min(topic.length(), NAME_CHARS_MAX));
    return name.replaceAll("[^A-Za-z0-9_-]", "_") + "-" + UUID.randomUUID();
  }

  public long sizeBytes(String location) {
    return call(() -> store.sizeBytes(key(location)));
  }

  /// Fills `target`, whose position stays.
  public void read(String location, long position, ByteBuffer target) {
    var _ =
        call(
            () -> {
              store.get(key(location), position, List.of(target));
              return true;
            });
  }

  public String readText(String location) {
    byte[] bytes = new byte[Math.toIntExact(sizeBytes(location))];
    read(location, 0, ByteBuffer.wrap(bytes));
    return new String(bytes, UTF_8);
  }

  public void write(String location, ObjectBody body) {
    var _ =
        call(
            () -> {
              store.put(key(location), body);
              return true;
            });
  }

  public void delete(String location) {
    var _ =
        call(
            () -> {
              store.delete(key(location));
              return true;
            });
  }

  /// Shows the location of every file below a directory.
  public void list(String directory, Consumer<String> visitor) {
    var _ =
        call(
            () -> {
              store.list(key(directory) + "/", (key, _) -> visitor.accept(root + key));
              return true;
            });
  }

  /// The URL of a directory below the root, with its last `/`; empty for any other location.
  public Optional<String> directory(String location) {
    String url = canonical(location).replaceFirst("/$", "");
    return contains(url) ? Optional.of(url + "/") : Optional.empty();
  }

  /// The key of a location.
  public String key(String location) {
    String url = canonical(location);
    if (!contains(url)) {
      throw TableFailures.stopped(location + " is not below this node's floe.tables.url, " + root);
    }
    return url.substring(root.length());
  }

  /// Hadoop's writers spell the schemes in other ways.
  private static String canonical(String location) {
    return location.replaceFirst("^file:/+", "file:///").replaceFirst("^s3[an]:", "s3:");
  }

  private boolean contains(String url) {
    return url.startsWith(root) && ObjectKeys.isKey(url.substring(root.length()));
  }

  private <T> T call(Request<T> request) {
    if (stop.isStopped()) {
      throw TableFailures.unavailable(TableFailures.STOPPING);
    }
    try {
      return request.run();
    } catch (ObjectStoreException e) {
      throw TableFailures.of(e);
    }
  }
}
