package io.floe.testsupport.log;

import io.floe.model.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A slice that is counted while it is open. Closing it overwrites its memory, as a cache that
/// reuses the memory would.
final class MemorySlice implements LogSlice {
  private final MemoryLog log;
  private final AtomicInteger transfers;
  private final ByteBuffer bytes;
  private final long nextOffset;
  private volatile boolean isClosed;

  MemorySlice(MemoryLog log, AtomicInteger transfers, List<StoredBatches.Batch> batches) {
    this.log = log;
    this.transfers = transfers;
    bytes = ByteBuffer.allocate(batches.stream().mapToInt(StoredBatches.Batch::sizeBytes).sum());
    batches.forEach(batch -> bytes.put(batch.bytes().duplicate()));
    bytes.flip();
    nextOffset = batches.getLast().nextOffset();
    log.openSlices.incrementAndGet();
  }

  @Override
  public int sizeBytes() {
    return bytes.limit();
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(long from, WritableByteChannel target) throws IOException {
    transfers.incrementAndGet();
    return target.write(asBuffer().position(Math.toIntExact(from)));
  }

  @Override
  public ByteBuffer asBuffer() {
    if (isClosed) {
      throw new IllegalStateException("slice used after its close");
    }
    return bytes.asReadOnlyBuffer();
  }

  @Override
  public void close() {
    if (isClosed) {
      log.slicesClosedTwice.incrementAndGet();
      throw new IllegalStateException("slice closed twice");
    }
    isClosed = true;
    Arrays.fill(bytes.array(), (byte) 0xEE);
    log.openSlices.decrementAndGet();
  }
}
