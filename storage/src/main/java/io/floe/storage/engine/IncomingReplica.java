package io.floe.storage.engine;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.BatchRun;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.write.Disk;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A copy on its way in. Whole blocks are written as they come; the rest of the last one waits in
/// memory for the next batches.
///
/// # How it takes its place
///
/// 1. `<id>.copy` is whole and synced, and so is its name.
/// 2. `<id>.copied`, which is the new footer, is durable: *from here on the copy counts*.
/// 3. The old tail ends; `<id>.copy` becomes `<id>.log`, durably.
/// 4. The marks of the old copy go, then `<id>.copied` becomes `<id>.footer`.
/// 5. The descriptor goes, and the journal forgets the segment.
///
/// Before 2 a crash leaves the old copy, untouched, and a `.copy` that the next opening removes.
/// After it the next opening does 3 to 5 again; each step may be done twice. What is renamed needs
/// no space, so a full disk cannot stop the work between 2 and 5.
///
/// Thread-safety: [SegmentCopy]; what must be in order with other work is done by the maintenance
/// thread.
final class IncomingReplica implements SegmentCopy {
  /// Short enough that a commit does not wait behind it.
  private static final int PIECE_BYTES = 1 << 20;

  private final SegmentSpec spec;
  private final int indexIntervalBytes;
  private final ReplicaInstaller installer;
  private final SparseIndex index = new SparseIndex();

  private MemorySegment memory = MemorySegment.NULL;
  private ByteBuffer bytes = ByteBuffer.allocate(0);

  /// Bytes of a block that is not full, at the start of the memory.
  private int carried;

  private long position;
  private long endOffset;
  private long digest;
  private int epoch;
  private long maxTimestamp = SparseIndex.NO_TIMESTAMP;
  private long indexedPosition = -1;

  private @Nullable CompletableFuture<StorageFile> file;
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private @Nullable StoreException failure;
  private boolean isEnded;
  private boolean isInstalled;

  IncomingReplica(SegmentSpec spec, int indexIntervalBytes, ReplicaInstaller installer) {
    this.spec = spec;
    this.indexIntervalBytes = indexIntervalBytes;
    this.installer = installer;
    this.endOffset = spec.baseOffset();
    this.epoch = spec.epoch();
    this.digest = ChainDigest.start(spec.id().value());
  }

  @Override
  public SegmentSpec spec() {
    return spec;
  }

  @Override
  public synchronized long endOffset() {
    return endOffset;
  }

  @Override
  public synchronized CompletionStage<Void> append(ByteBuffer batches) {
    refuseBusy();
    StoreException failed = failure;
    if (failed != null) {
      return CompletableFuture.failedFuture(failed);
    }
    BatchRun run = BatchRun.verify(batches, endOffset, epoch, spec.isRewritten(), digest);
    if (!run.isValid()) {
      failed =
          new StoreException(
              StoreException.Category.DAMAGED,
              "copy of segment "
                  + spec.id()
                  + ": the batch that should begin at offset "
                  + run.endOffset()
                  + " is not valid: "
                  + run.finding());
      failure = failed;
      return CompletableFuture.failedFuture(failed);
    }
    noteIndex(batches);
    int sizeBytes = batches.remaining();
    makeRoom(carried + sizeBytes);
    bytes.put(carried, batches, batches.position(), sizeBytes);
    int filled = carried + sizeBytes;
    long blockPosition = position - carried;
    position += sizeBytes;
    endOffset = run.endOffset();
    digest = run.digest();
    epoch = run.lastEpoch();
    maxTimestamp = Math.max(maxTimestamp, run.maxTimestamp());
    int whole = (int) AlignedMemory.roundDown(filled, Disk.BLOCK_BYTES);
    carried = filled;
    if (whole > 0) {
      last =
          write(blockPosition, whole)
              .thenRunAsync(() -> keepRest(whole), installer::execute)
              .whenComplete((done, problem) -> noteProblem(problem));
    }
    return last.copy();
  }

  private void refuseBusy() {
    if (isEnded) {
      throw new IllegalStateException("copy of segment " + spec.id() + " has ended");
    }
    if (!last.isDone()) {
      throw new IllegalStateException(
          "copy of segment "
              + spec.id()
              + " takes more batches only after the previous ones are written");
    }
  }

  private void noteIndex(ByteBuffer batches) {
    long at = position;
    long offset = endOffset;
    long running = digest;
    long timestamp = maxTimestamp;
    for (int from = batches.position(); from < batches.limit(); ) {
      int sizeBytes = BatchHeader.sizeBytes(batches, from);
      if (indexedPosition < 0 || at - indexedPosition >= indexIntervalBytes) {
        index.add(offset, at, running, timestamp);
        indexedPosition = at;
      }
      running =
          ChainDigest.next(
              running,
              offset,
              BatchHeader.epoch(batches, from),
              sizeBytes,
              BatchHeader.crc(batches, from));
      timestamp = Math.max(timestamp, BatchHeader.maxTimestamp(batches, from));
      offset = BatchHeader.nextOffset(batches, from);
      at += sizeBytes;
      from += sizeBytes;
    }
  }

  private void makeRoom(int neededBytes) {
    if (memory.byteSize() < neededBytes) {
      long sizeBytes = AlignedMemory.roundUp(neededBytes, Disk.BLOCK_BYTES);
      MemorySegment larger = AlignedMemory.allocate(Arena.ofAuto(), sizeBytes);
      MemorySegment.copy(memory, 0, larger, 0, carried);
      memory = larger;
      bytes = larger.asByteBuffer();
    }
  }

  /// Writes blocks from the start of the memory, in pieces, one after the other.
  private CompletableFuture<Void> write(long filePosition, int sizeBytes) {
    CompletableFuture<StorageFile> opened = file;
    if (opened == null) {
      opened = installer.create(spec);
      file = opened;
    }
    return opened.thenCompose(open -> writeFrom(open, filePosition, 0, sizeBytes));
  }

  private CompletableFuture<Void> writeFrom(
      StorageFile open, long filePosition, int from, int sizeBytes) {
    int piece = Math.min(PIECE_BYTES, sizeBytes - from);
    return installer
        .write(open, filePosition + from, memory.asSlice(from, piece))
        .thenComposeAsync(
            result -> {
              try {
                Disk.check("write", open, piece, result);
              } catch (StoreException e) {
                if (e.category() != StoreException.Category.NO_SPACE) {
                  installer.fail(e);
                }
                return CompletableFuture.failedFuture(e);
              }
              int done = from + piece;
              return done == sizeBytes
                  ? CompletableFuture.completedFuture(null)
                  : writeFrom(open, filePosition, done, sizeBytes);
            },
            installer::execute);
  }

  private synchronized void keepRest(int written) {
    carried -= written;
    MemorySegment.copy(memory, written, memory, 0, carried);
  }

  private synchronized void noteProblem(@Nullable Throwable problem) {
    if (problem == null) {
      return;
    }
    Throwable cause = problem.getCause() != null ? problem.getCause() : problem;
    failure =
        cause instanceof StoreException known
            ? known
            : new StoreException(StoreException.Category.FAILED, "copy failed: " + cause, cause);
  }

  @Override
  public synchronized CompletionStage<Void> finish(
      long sealedEnd, long sealedDigest, byte[] producerState) {
    refuseBusy();
    StoreException failed = failure;
    if (failed != null) {
      return CompletableFuture.failedFuture(failed);
    }
    if (sealedEnd <= spec.baseOffset()) {
      throw new IllegalArgumentException(
          "end is " + sealedEnd + ", an empty segment cannot be copied");
    }
    if (endOffset != sealedEnd || digest != sealedDigest) {
      return CompletableFuture.failedFuture(
          new StoreException(
              StoreException.Category.DAMAGED,
              "copy of segment "
                  + spec.id()
                  + " ends at "
                  + endOffset
                  + " with digest "
                  + Long.toHexString(digest)
                  + ", it should end at "
                  + sealedEnd
                  + " with "
                  + Long.toHexString(sealedDigest)));
    }
    SegmentFooter footer =
        new SegmentFooter(
            spec, sealedEnd, position, digest, maxTimestamp, index, producerState.clone());
    last =
        writeLastBlock()
            .thenCompose(open -> installer.install(footer, open))
            .whenComplete((done, problem) -> noteEnd(problem));
    return last.copy();
  }

  /// Whatever the rest is, zeros after it: the file is cut to its size later. Done again when the
  /// disk was full.
  private CompletableFuture<StorageFile> writeLastBlock() {
    CompletableFuture<StorageFile> opened = file;
    if (carried > 0) {
      int padded = (int) AlignedMemory.roundUp(carried, Disk.BLOCK_BYTES);
      makeRoom(padded);
      memory.asSlice(carried, padded - carried).fill((byte) 0);
      CompletableFuture<Void> written = write(position - carried, padded);
      return written.thenCompose(done -> opened());
    }
    return opened != null ? opened : installer.create(spec);
  }

  private synchronized CompletableFuture<StorageFile> opened() {
    CompletableFuture<StorageFile> opened = file;
    return opened != null ? opened : installer.create(spec);
  }

  private synchronized void noteEnd(@Nullable Throwable problem) {
    isInstalled = problem == null;
    isEnded |= isInstalled;
  }

  @Override
  public synchronized CompletionStage<Void> abort() {
    if (isEnded) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> before = last;
    CompletableFuture<StorageFile> opened = file;
    CompletableFuture<Void> ended =
        before
            .handle((done, problem) -> null)
            .thenCompose(
                ignored ->
                    opened == null
                        ? CompletableFuture.<@Nullable StorageFile>completedFuture(null)
                        : opened.handle((open, problem) -> open))
            .thenCompose(open -> isInstalled() ? DONE : installer.discard(spec, open));
    last = ended;
    isEnded = true;
    return ended.copy();
  }

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private synchronized boolean isInstalled() {
    return isInstalled;
  }
}
