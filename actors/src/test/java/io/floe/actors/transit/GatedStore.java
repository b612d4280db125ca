package io.floe.actors.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// An object store in memory. While it is shut, requests wait before they touch their bytes.
final class GatedStore implements ObjectStore {
  final Map<String, byte[]> objects = new ConcurrentHashMap<>();
  final AtomicInteger gets = new AtomicInteger();
  private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

  void shut() {
    gate = new CompletableFuture<>();
  }

  @Override
  public void put(String key, ObjectBody body) {
    gate.join();
    try (InputStream content = body.content().get()) {
      byte[] bytes = content.readAllBytes();
      assertThat(ObjectBody.of(bytes).md5()).isEqualTo(body.md5());
      objects.put(key, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    gets.incrementAndGet();
    gate.join();
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      throw new ObjectStoreException(ObjectStoreException.Kind.NOT_FOUND, key);
    }
    int at = (int) position;
    for (ByteBuffer target : targets) {
      target.put(target.position(), bytes, at, target.remaining());
      at += target.remaining();
    }
  }

  @Override
  public void list(String prefix, Visitor visitor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void delete(String key) {
    throw new UnsupportedOperationException();
  }

  /// Opens the gate.
  @Override
  public void close() {
    gate.complete(null);
  }
}
