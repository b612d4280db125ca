package io.floe.actors.tiering;

import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.remote.ObjectCheck;
import io.floe.storage.remote.SegmentObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;

/// An [ObjectStore] as the cores see it.
///
/// @param deleters runs the deletions of [#deleteAll]
public record StoreBucket(ObjectStore store, Executor deleters) implements Bucket {
  /// A deletion takes a round trip. S3's request for many keys is missing from some servers.
  static final int DELETERS = 16;

  /// For a tool without a node. It makes every request on the caller's thread.
  public StoreBucket(ObjectStore store) {
    this(store, Runnable::run);
  }

  /// Carries a visitor's failure through the store.
  private static final class Aborted extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final TieringException failure;

    Aborted(TieringException failure) {
      super(failure);
      this.failure = failure;
    }
  }

  @Override
  public void put(String key, byte[] bytes) throws TieringException {
    try {
      store.put(key, ObjectBody.of(bytes));
    } catch (ObjectStoreException e) {
      throw failure(e);
    }
  }

  @Override
  public byte[] get(String key, int sizeBytes) throws TieringException {
    byte[] bytes = new byte[sizeBytes];
    try {
      store.get(key, 0, List.of(ByteBuffer.wrap(bytes)));
    } catch (ObjectStoreException e) {
      throw failure(e);
    }
    return bytes;
  }

  @Override
  public void list(String prefix, Bucket.Visitor visitor) throws TieringException {
    try {
      store.list(
          prefix,
          (key, sizeBytes) -> {
            try {
              // A foreign file such as Thumbs.db must not count as a pin or a cluster.
              if (!key.contains(".") && !key.contains("=")) {
                visitor.object(key, sizeBytes);
              }
            } catch (TieringException e) {
              throw new Aborted(e);
            }
          });
    } catch (ObjectStoreException e) {
      throw failure(e);
    } catch (Aborted e) {
      throw e.failure;
    }
  }

  @Override
  public void delete(String key) throws TieringException {
    try {
      store.delete(key);
    } catch (ObjectStoreException e) {
      throw failure(e);
    }
  }

  @Override
  public void deleteAll(List<String> keys) throws TieringException {
    new ParallelWorkers(deleters, DELETERS).forEach(keys, this::delete);
  }

  /// Reads a segment's footer from the store, and if `isDeep` all of it.
  public void check(SegmentRecord segment, boolean isDeep) throws TieringException {
    try {
      ObjectCheck.run(store, SegmentObject.of(segment), isDeep);
    } catch (StoreException e) {
      throw new TieringException(
          String.valueOf(e.getMessage()), e.category() == StoreException.Category.DAMAGED, e);
    }
  }

  private static TieringException failure(ObjectStoreException e) {
    boolean isDamage =
        e.kind() == ObjectStoreException.Kind.NOT_FOUND
            || e.kind() == ObjectStoreException.Kind.TOO_SHORT;
    return new TieringException(String.valueOf(e.getMessage()), isDamage, e);
  }
}
