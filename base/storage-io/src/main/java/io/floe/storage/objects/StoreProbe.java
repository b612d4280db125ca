package io.floe.storage.objects;

import io.floe.storage.objects.ObjectStoreException.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// Tries the puts, gets and deletions that a node needs, with one small object that it removes.
///
/// The key is random and lies outside all prefixes that a cluster reads or lists.
public final class StoreProbe {
  private static final byte[] CONTENT =
      "Written by floe config check. It can be deleted.\n".getBytes(StandardCharsets.US_ASCII);

  private final ObjectStore store;
  private final String key = "config-check-" + UUID.randomUUID();

  private StoreProbe(ObjectStore store) {
    this.store = store;
  }

  /// Probes a store.
  ///
  /// @throws ObjectStoreException for the first step that fails. It names an object that stays
  public static void run(ObjectStore store) throws ObjectStoreException {
    new StoreProbe(store).run();
  }

  private void run() throws ObjectStoreException {
    // First, so that nothing is written that may not be deleted.
    store.delete(key);
    ObjectStoreException failure = null;
    try {
      store.put(key, ObjectBody.of(CONTENT));
      // Some servers answer a range that covers the whole object in another way.
      requireRange(0, CONTENT.length);
      requireRange(7, 11);
    } catch (ObjectStoreException e) {
      failure = e;
    }
    try {
      store.delete(key);
    } catch (ObjectStoreException e) {
      ObjectStoreException first = failure == null ? e : failure;
      throw new ObjectStoreException(
          first.kind(), first.getMessage() + "; the object " + key + " may be left behind", first);
    }
    if (failure != null) {
      throw failure;
    }
    requireGone();
  }

  private void requireRange(int position, int sizeBytes) throws ObjectStoreException {
    ByteBuffer read = ByteBuffer.allocate(sizeBytes);
    store.get(key, position, List.of(read));
    if (!read.equals(ByteBuffer.wrap(CONTENT, position, sizeBytes))) {
      throw new ObjectStoreException(
          Kind.CORRUPT,
          "bytes %d-%d of %s differ from what was put"
              .formatted(position, position + sizeBytes - 1, key));
    }
  }

  /// A node must be able to tell a missing object from an outage.
  private void requireGone() throws ObjectStoreException {
    try {
      store.get(key, 0, List.of(ByteBuffer.allocate(1)));
    } catch (ObjectStoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        return;
      }
      throw new ObjectStoreException(
          e.kind(), "a deleted object is not reported as missing: " + e.getMessage(), e);
    }
    throw new ObjectStoreException(
        Kind.MISCONFIGURED, "the object " + key + " can still be read after its deletion");
  }
}
