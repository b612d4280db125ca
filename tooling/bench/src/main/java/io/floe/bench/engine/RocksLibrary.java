package io.floe.bench.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// RocksDB used as a log: the key is writer and sequence, a batch is a `WriteBatch`.
final class RocksLibrary implements Library {
  private static final byte[] FIRST = {};
  private static final byte[] LAST = {(byte) 0xff};

  private final boolean isSynced;
  private final RocksDatabase database;
  private final WriteOptions write;
  private final long[] next;

  RocksLibrary(Path directory, int writers, boolean isSynced) throws IOException {
    this.isSynced = isSynced;
    this.database = RocksDatabase.open(directory);
    this.write = new WriteOptions().setSync(isSynced);
    // Each writer has a cache line of its own.
    this.next = new long[writers * 8];
  }

  @Override
  public String name() {
    return isSynced ? "RocksDB, synced" : "RocksDB, not synced";
  }

  @Override
  public void append(int writer, List<byte[]> records) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      for (byte[] record : records) {
        batch.put(key(writer, next[writer * 8]++), record);
      }
      database.db().write(write, batch);
    }
  }

  private static byte[] key(int writer, long sequence) {
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) writer).putLong(sequence).array();
  }

  @Override
  public void empty() throws IOException {
    RocksDB db = database.db();
    database.nextLog();
    try {
      db.deleteFilesInRanges(db.getDefaultColumnFamily(), Arrays.asList(FIRST, LAST), true);
    } catch (RocksDBException e) {
      throw new IOException("RocksDB: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    write.close();
    database.close();
  }
}
