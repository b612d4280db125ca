package io.floe.actors.tiering;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// Counts the calls and bytes of an object store, and refuses calls once it is closed.
final class MeteredStore implements ObjectStore, MetricSource {
  private enum Operation {
    PUT,
    GET,
    LIST,
    DELETE
  }

  private interface Request {
    void run() throws ObjectStoreException;
  }

  private final ObjectStore store;
  private final AtomicLongArray succeeded = new AtomicLongArray(Operation.values().length);
  private final AtomicLongArray failed = new AtomicLongArray(Operation.values().length);
  private final LongAdder uploadedBytes = new LongAdder();
  private final LongAdder downloadedBytes = new LongAdder();
  private volatile boolean isClosed;

  MeteredStore(ObjectStore store) {
    this.store = store;
  }

  @Override
  public void put(String key, ObjectBody body) throws ObjectStoreException {
    count(Operation.PUT, () -> store.put(key, body));
    uploadedBytes.add(body.sizeBytes());
  }

  @Override
  public void get(String key, long position, List<ByteBuffer> targets) throws ObjectStoreException {
    count(Operation.GET, () -> store.get(key, position, targets));
    targets.forEach(target -> downloadedBytes.add(target.remaining()));
  }

  @Override
  public void list(String prefix, ObjectStore.Visitor visitor) throws ObjectStoreException {
    count(Operation.LIST, () -> store.list(prefix, visitor));
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    count(Operation.DELETE, () -> store.delete(key));
  }

  @SuppressWarnings("EnumOrdinal")
  private void count(Operation operation, Request request) throws ObjectStoreException {
    if (isClosed) {
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "the node is stopping");
    }
    try {
      request.run();
      succeeded.incrementAndGet(operation.ordinal());
    } catch (ObjectStoreException e) {
      failed.incrementAndGet(operation.ordinal());
      throw e;
    }
  }

  @Override
  @SuppressWarnings("EnumOrdinal")
  public void collect(MetricSink sink) {
    for (Operation operation : Operation.values()) {
      String name = operation.name().toLowerCase(Locale.ROOT);
      sink.value(
          Metric.TIERING_REQUESTS_TOTAL, (double) succeeded.get(operation.ordinal()), name, "ok");
      sink.value(
          Metric.TIERING_REQUESTS_TOTAL, (double) failed.get(operation.ordinal()), name, "error");
    }
    sink.value(Metric.TIERING_UPLOADED_BYTES_TOTAL, uploadedBytes.doubleValue());
    sink.value(Metric.TIERING_DOWNLOADED_BYTES_TOTAL, downloadedBytes.doubleValue());
  }

  @Override
  public void close() {
    isClosed = true;
    store.close();
  }
}
