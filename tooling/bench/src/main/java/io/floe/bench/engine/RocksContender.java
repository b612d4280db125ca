package io.floe.bench.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.WriteOptions;

/// RocksDB's write-ahead log with a sync for every put, which its group commit shares between the
/// writers. Only the 1 KiB value, without a batch around it.
///
/// It has one log whatever the keys are, so `lanes` changes nothing. Writers are platform threads:
/// a put waits in native code.
final class RocksContender implements Contender {
  static final String NAME = "RocksDB WAL, sync";

  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RocksDatabase database;
  private final byte[] value = Workload.value();
  private final AtomicLong key = new AtomicLong();

  private RocksContender(RocksDatabase database) {
    this.database = database;
  }

  static RocksContender open(Path directory) throws IOException {
    return new RocksContender(RocksDatabase.open(directory));
  }

  private byte[] nextKey() {
    // Few keys: what the tables hold is not what is measured.
    return ByteBuffer.allocate(Long.BYTES).putLong(key.getAndIncrement() % 1_000_000).array();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Result run(int lanes, Window window) throws IOException, InterruptedException {
    database.nextLog();
    return Writers.run(
        Workload.WRITERS,
        window,
        Thread.ofPlatform().name("rocks-writer-", 0).factory(),
        writer -> database.db().put(synced, nextKey(), value));
  }

  @Override
  public void close() {
    synced.close();
    database.close();
  }
}
