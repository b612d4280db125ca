package io.floe.consensus.tiering;

import java.util.List;

/// The object store, for objects that fit into memory. Reads and listings see every put and
/// deletion that has returned.
public interface Bucket {
  void put(String key, byte[] bytes) throws TieringException;

  byte[] get(String key, int sizeBytes) throws TieringException;

  /// Visits the objects below a prefix that ends with `/`.
  void list(String prefix, Visitor visitor) throws TieringException;

  void delete(String key) throws TieringException;

  /// Deletes in any order, and perhaps side by side. After a failure, any of the objects may
  /// remain.
  default void deleteAll(List<String> keys) throws TieringException {
    for (String key : keys) {
      delete(key);
    }
  }

  /// Sees a listing, and may call the bucket.
  @FunctionalInterface
  interface Visitor {
    void object(String key, long sizeBytes) throws TieringException;
  }
}
