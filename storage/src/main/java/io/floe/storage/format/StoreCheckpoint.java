package io.floe.storage.format;

import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Indexes of what was synced of the unsealed segments when it was written (`checkpoint`): the next
/// opening reads only what came later, however much the segments hold.
///
/// It is a hint. An opening goes on from one of its entries only if the batches behind it lead to
/// the digest in the tail journal; if not, or if there is no such file, it reads the whole segment.
/// What lies before that entry is not verified then, as little as a sealed segment is: that is what
/// scrubs are for.
///
/// ```
///   0      8       12
///   +------+-------+----------+---- … for each segment
///   | id   | count | entries… |
///   +------+-------+----------+---- …
/// ```
///
/// Thread-safety: immutable once made; the indexes are.
public record StoreCheckpoint(Map<Long, SparseIndex> indexes) {
  static final StoreCheckpoint NONE = new StoreCheckpoint(Map.of());

  private static final Logger LOG = LoggerFactory.getLogger(StoreCheckpoint.class);

  /// Null when nothing is known of a segment.
  public @Nullable SparseIndex index(long segment) {
    return indexes.get(segment);
  }

  public byte[] encode() {
    long entries = indexes.values().stream().mapToLong(SparseIndex::size).sum();
    ByteBuffer payload =
        ByteBuffer.allocate(
            Math.toIntExact(
                (long) indexes.size() * (Long.BYTES + Integer.BYTES)
                    + entries * SparseIndex.ENTRY_BYTES));
    indexes.forEach(
        (segment, index) ->
            payload.putLong(segment).putInt(index.size()).put(index.encode(Long.MAX_VALUE)));
    return ChecksummedFile.encode(ChecksummedFile.Kind.CHECKPOINT, payload.array());
  }

  /// What the file says; nothing when it is missing or damaged.
  ///
  /// @throws StoreException UNSUPPORTED_VERSION
  public static StoreCheckpoint load(Path file) throws StoreException {
    if (!Files.exists(file)) {
      return NONE;
    }
    try {
      ByteBuffer payload =
          ChecksummedFile.decode(ChecksummedFile.Kind.CHECKPOINT, Files.readAllBytes(file), file);
      Map<Long, SparseIndex> indexes = new TreeMap<>();
      while (payload.hasRemaining()) {
        long segment = payload.getLong();
        indexes.put(segment, SparseIndex.decode(payload, payload.getInt()));
      }
      return new StoreCheckpoint(indexes);
    } catch (StoreException e) {
      e.throwIfUnsupported();
      return unreadable(e);
    } catch (IOException e) {
      return unreadable(e);
    }
  }

  private static StoreCheckpoint unreadable(Exception cause) {
    LOG.atWarn()
        .addKeyValue("cause", cause.getMessage())
        .log("cannot read the checkpoint; reading unsealed segments in full");
    return NONE;
  }
}
