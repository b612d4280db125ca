package io.floe.storage.remote;

import io.floe.storage.objects.DirectoryObjectStore;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A directory store that counts its requests, and can be down.
final class WatchedStore implements ObjectStore {
  final AtomicInteger requests = new AtomicInteger();
  final AtomicLong readBytes = new AtomicLong();
  volatile boolean isDown;
  volatile Runnable beforeGet = () -> {};

  private final ObjectStore files;

  WatchedStore(Path directory) {
    files = new DirectoryObjectStore(directory);
  }

  private void count() throws ObjectStoreException {
    requests.incrementAndGet();
    if (isDown) {
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "the store is down");
    }
  }

  @Override
  public void put(String key, ObjectBody body) throws ObjectStoreException {
    count();
    files.put(key, body);
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    count();
    beforeGet.run();
    readBytes.addAndGet(targets.stream().mapToLong(ByteBuffer::remaining).sum());
    files.get(key, position, targets);
  }

  @Override
  public void list(String prefix, Visitor visitor) throws ObjectStoreException {
    files.list(prefix, visitor);
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    files.delete(key);
  }

  @Override
  public void close() {}
}
