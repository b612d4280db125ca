package io.floe.actors.keys;

import io.floe.api.log.LogScan;
import io.floe.api.log.PartitionLog;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.Versions;
import io.floe.model.transaction.Isolation;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.RunIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the committed records of a log to a key index. Aborted and undecided records never enter.
///
/// Thread-safety: none.
final class KeyIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndexer.class);
  private static final int READ_BYTES = 256 << 10;

  /// Sorting and syncing a table delays the partition's reads by key, so no table grows large.
  private static final long TABLE_BYTES_MAX = 8 << 20;

  /// With the size of the table, this bounds what a restart reads again.
  private static final long UNFLUSHED_BYTES_MAX = 256 << 20;

  private final KeyDigest.Hasher hasher = new KeyDigest.Hasher();
  private long unflushedBytes;

  boolean isFull(RunIndex index) {
    return index.memoryBytes() >= TABLE_BYTES_MAX || unflushedBytes >= UNFLUSHED_BYTES_MAX;
  }

  void flush(RunIndex index) throws IOException {
    index.flush();
    unflushedBytes = 0;
  }

  /// Reads once, and says whether the index has advanced.
  boolean step(PartitionLog log, RunIndex index, boolean skipsDamage) throws IOException {
    long from = index.position();
    try {
      index.advance(
          LogScan.read(
              log,
              from,
              Long.MAX_VALUE,
              READ_BYTES,
              Isolation.READ_COMMITTED,
              (bytes, at, isVisible) -> {
                if (isVisible) {
                  SharedReaders.read(bytes, at, records -> add(records, index));
                }
                index.advance(BatchHeader.nextOffset(bytes, at), BatchHeader.epoch(bytes, at));
                unflushedBytes += BatchHeader.sizeBytes(bytes, at);
              }),
          -1);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (LogScan.Damaged e) {
      if (!skipsDamage) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("partition", log.id())
          .addKeyValue("cause", e.getMessage())
          .log("the key index skips damaged records");
      index.advance(e.nextOffset(), -1);
    }
    return index.position() > from;
  }

  private boolean add(RecordCursor record, RunIndex index) {
    try {
      while (record.next()) {
        if (record.hasKey()) {
          long version = index.scope().isVersioned() ? Math.max(0, Versions.of(record)) : 0;
          hasher.hashKey(record);
          index.add(
              hasher.high(),
              hasher.low(),
              record.offset(),
              IndexEntry.valueOf(version, !record.hasValue()));
        }
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
