package io.floe.simulation.tiering;

import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.TieringException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// A bucket in memory whose requests take effect at once.
final class MemoryBucket implements Bucket {
  final NavigableMap<String, byte[]> objects = new TreeMap<>();

  @Override
  public void put(String key, byte[] bytes) {
    objects.put(key, bytes);
  }

  @Override
  public byte[] get(String key, int sizeBytes) throws TieringException {
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      throw new TieringException("object " + key + " does not exist", true, null);
    }
    return Arrays.copyOf(bytes, sizeBytes);
  }

  @Override
  public void list(String prefix, Bucket.Visitor visitor) throws TieringException {
    for (Map.Entry<String, byte[]> object : under(prefix).entrySet()) {
      visitor.object(object.getKey(), object.getValue().length);
    }
  }

  /// A copy.
  SortedMap<String, byte[]> under(String prefix) {
    return new TreeMap<>(objects.subMap(prefix, prefix + Character.MAX_VALUE));
  }

  @Override
  public void delete(String key) {
    objects.remove(key);
  }
}
