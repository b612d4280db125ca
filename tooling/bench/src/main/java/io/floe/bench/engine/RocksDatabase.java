package io.floe.bench.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// An open RocksDB with what helps its log: recycled log files that were written before, no flush
/// of the memtable and no compaction while it is measured.
record RocksDatabase(Options options, RocksDB db) implements AutoCloseable {
  private static final long MEMTABLE_BYTES = 512L << 20;
  private static final int LOGS_RECYCLED = 4;
  private static final long FILL_BYTES = 192L << 20;

  static RocksDatabase open(Path directory) throws IOException {
    RocksDB.loadLibrary();
    Options options =
        new Options()
            .setCreateIfMissing(true)
            .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
            .setWriteBufferSize(MEMTABLE_BYTES)
            .setMaxWriteBufferNumber(4)
            .setRecycleLogFileNum(LOGS_RECYCLED)
            .setDisableAutoCompactions(true)
            .setLevel0SlowdownWritesTrigger(1000)
            .setLevel0StopWritesTrigger(1000)
            .setCompressionType(CompressionType.NO_COMPRESSION);
    try {
      RocksDatabase database =
          new RocksDatabase(options, RocksDB.open(options, directory.toString()));
      database.makeLogsToRecycle();
      return database;
    } catch (RocksDBException e) {
      options.close();
      throw failed(e);
    }
  }

  private static IOException failed(RocksDBException e) {
    return new IOException("RocksDB: " + e.getMessage(), e);
  }

  /// A log becomes free when its memtable was flushed. Each is filled first, so that the measured
  /// puts overwrite blocks that exist, as Floe's do.
  private void makeLogsToRecycle() throws IOException, RocksDBException {
    byte[] value = Workload.value();
    try (WriteOptions unsynced = new WriteOptions()) {
      for (int log = 0; log < LOGS_RECYCLED; log++) {
        for (long bytes = 0; bytes < FILL_BYTES; bytes += value.length) {
          db.put(unsynced, ByteBuffer.allocate(Long.BYTES).putLong(bytes).array(), value);
        }
        nextLog();
      }
    }
  }

  /// Begins a new log, with an empty memtable.
  void nextLog() throws IOException {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      db.syncWal();
      db.flush(flush);
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  @Override
  public void close() {
    db.close();
    options.close();
  }
}
