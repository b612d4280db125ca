package io.floe.actors.node;

import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;

/// The file `generation` in one of a node's directories: how far each of them has counted.
///
/// ```
///   count 4 { directory 8 | number 8 }… | cluster id
/// ```
///
/// @param numbers by directory id. That of another directory was durable there before this file was
///   written
record Generation(String clusterId, SortedMap<Long, Long> numbers) {
  static final String FILE = "generation";

  long of(long directory) {
    return numbers.getOrDefault(directory, 0L);
  }

  byte[] encode() {
    byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
    ByteBuffer payload = ByteBuffer.allocate(4 + 16 * numbers.size() + cluster.length);
    payload.putInt(numbers.size());
    numbers.forEach((directory, number) -> payload.putLong(directory).putLong(number));
    return ChecksummedFile.encode(ChecksummedFile.Kind.GENERATION, payload.put(cluster).array());
  }

  static Generation decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.GENERATION, file, name);
    SortedMap<Long, Long> numbers = new TreeMap<>();
    for (int left = payload.getInt(); left > 0; left--) {
      numbers.put(payload.getLong(), payload.getLong());
    }
    return new Generation(StandardCharsets.UTF_8.decode(payload).toString(), numbers);
  }
}
