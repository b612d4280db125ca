package io.floe.simulation.tables;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.Processes;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// A node's connection to the object store. Other processes run before and after each request.
///
/// @param beforeChange sees the key of each put and deletion
record SimulatedStore(
    Processes<ObjectStoreException> processes,
    SequencedMap<String, byte[]> objects,
    Consumer<String> beforeChange)
    implements ObjectStore {
  static final String ROOT = "s3://lake/";

  @Override
  public void put(String key, ObjectBody body) throws ObjectStoreException {
    request(
        "put",
        key,
        () -> {
          beforeChange.accept(key);
          try (InputStream in = body.content().get()) {
            objects.put(key, in.readAllBytes());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return true;
        });
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    byte[] bytes = request("get", key, () -> find(key));
    int at = Math.toIntExact(position);
    for (ByteBuffer target : targets) {
      target.duplicate().put(bytes, at, target.remaining());
      at += target.remaining();
    }
  }

  @Override
  public long sizeBytes(String key) throws ObjectStoreException {
    return request("size", key, () -> find(key)).length;
  }

  /// Lists in the order of the puts. Names are random, so their order would differ between runs.
  @Override
  public void list(String prefix, Visitor visitor) throws ObjectStoreException {
    Map<String, byte[]> found = request("list", prefix, () -> new LinkedHashMap<>(objects));
    found.keySet().removeIf(key -> !key.startsWith(prefix));
    for (var each : found.entrySet()) {
      visitor.object(each.getKey(), each.getValue().length);
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    request(
        "delete",
        key,
        () -> {
          beforeChange.accept(key);
          return objects.remove(key) != null;
        });
  }

  private byte[] find(String key) throws ObjectStoreException {
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      throw new ObjectStoreException(ObjectStoreException.Kind.NOT_FOUND, key + " does not exist");
    }
    return bytes;
  }

  private <T> T request(String verb, String key, Processes.Request<T, ObjectStoreException> effect)
      throws ObjectStoreException {
    if (!Thread.currentThread().isVirtual()) {
      throw new BrokenInvariant(
          "a worker uses only its own thread", Thread.currentThread().getName());
    }
    return processes.request(() -> verb + " " + key, effect);
  }

  @Override
  public void close() {}
}
