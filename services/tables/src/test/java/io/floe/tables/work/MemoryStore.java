package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectKeys;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// An object store in memory, whose requests can fail.
public final class MemoryStore implements ObjectStore {
  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /// Gets the key of each request.
  public volatile Predicate<String> fails = _ -> false;

  MemoryStore() {}

  private void request(String key) throws ObjectStoreException {
    if (fails.test(key)) {
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "an outage");
    }
  }

  @Override
  public void put(String key, ObjectBody body) throws ObjectStoreException {
    request(key);
    // Twice, as an upload that is repeated.
    for (int attempt = 0; attempt < 2; attempt++) {
      try (InputStream content = body.content().get()) {
        byte[] bytes = content.readAllBytes();
        assertThat(ObjectBody.of(bytes).md5()).isEqualTo(body.md5());
        objects.put(ObjectKeys.requireKey(key), bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    ByteBuffer target = targets.getFirst();
    if (sizeBytes(key) < position + target.remaining()) {
      throw new ObjectStoreException(ObjectStoreException.Kind.TOO_SHORT, key + " is short");
    }
    target.put(target.position(), objects.get(key), (int) position, target.remaining());
  }

  @Override
  public long sizeBytes(String key) throws ObjectStoreException {
    request(key);
    if (!objects.containsKey(key)) {
      throw new ObjectStoreException(ObjectStoreException.Kind.NOT_FOUND, key + " does not exist");
    }
    return objects.get(key).length;
  }

  @Override
  public void list(String prefix, ObjectStore.Visitor visitor) throws ObjectStoreException {
    request(prefix);
    for (var each : objects.subMap(prefix, prefix + "~").entrySet()) {
      visitor.object(each.getKey(), each.getValue().length);
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    request(key);
    objects.remove(key);
  }

  @Override
  public void close() {}
}
