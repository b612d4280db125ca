package io.floe.bench.compaction;

import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.ChainDigest;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.BatchRun;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.compaction.Cleaner;
import io.floe.storage.compaction.CleanerSettings;
import io.floe.storage.compaction.CleaningException;
import io.floe.storage.compaction.Rewriter;
import io.floe.storage.compaction.Verifier;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A compaction pass over a real store, without a node: scan, reduction, one rewrite with its
/// syncs, and its verification.
public final class FloeCleaning implements AutoCloseable {
  static final int SEGMENT_BYTES = 64 << 20;

  private static final int CHUNK_BYTES = 1 << 20;
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final VisibleBatches ALL = VisibleBatches.of(List.of());
  private static final SegmentId OUTPUT = new SegmentId(1_000_000);
  private static final int LZ4_DEFAULT_LEVEL = 9;

  private final SegmentStore store;
  private final List<SegmentFooter> inputs = new ArrayList<>();

  @FunctionalInterface
  private interface Reader {
    void accept(ByteBuffer batches) throws CleaningException;
  }

  /// Opens a store that [#write] has filled.
  public FloeCleaning(Path directory) throws IOException {
    try {
      store = SegmentStores.open(StoreSettings.of(directory));
      for (SegmentId id : store.segments()) {
        Path footer = new StoreLayout(directory).footer(id);
        inputs.add(SegmentFooter.decode(Files.readAllBytes(footer), footer));
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Creates a store with the load in sealed segments.
  public static void write(Path directory, KeyedLoad load) throws IOException {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(directory))) {
      Filler filler = new Filler(store);
      load.forEachBatch(filler::add);
      filler.seal();
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  public long sizeBytes() {
    return inputs.stream().mapToLong(SegmentFooter::sizeBytes).sum();
  }

  /// Removes the last pass's output, and reads the inputs into the page cache.
  public void prepare() throws IOException {
    deleteOutput();
    for (SegmentFooter input : inputs) {
      try (var file =
          Files.newInputStream(new StoreLayout(store.directory()).log(input.spec().id()))) {
        file.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  /// Runs a pass and returns the number of surviving records.
  ///
  /// @param atPeak called at the points where the pass holds the most memory
  public long clean(Runnable atPeak) throws IOException {
    CleanerSettings settings =
        new CleanerSettings(
            Cleaner.scratchDirectory(store),
            Long.MAX_VALUE,
            new CleaningRule(0, 0),
            1 << 20,
            codec -> LZ4_DEFAULT_LEVEL);
    try (Cleaner cleaner = new Cleaner(settings, bytes -> {})) {
      for (SegmentFooter input : inputs) {
        cleaner.beginSegment(
            input.spec().id(), input.spec().baseOffset(), input.endOffset(), input.digest());
        read(input.spec(), input.endOffset(), batches -> cleaner.scan(batches, ALL));
        cleaner.endSegment();
      }
      boolean[] hasBegun = {false};
      cleaner.reduce(
          progress -> {
            if (!hasBegun[0]) {
              hasBegun[0] = true;
              atPeak.run();
            }
          });
      return rewrite(cleaner, atPeak);
    } catch (CleaningException | StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private long rewrite(Cleaner cleaner, Runnable atPeak)
      throws CleaningException, StoreException, IOException {
    SegmentCopy copy = store.beginCopy(SegmentSpec.rewritten(OUTPUT, PARTITION, 0, 0));
    Rewriter rewriter =
        cleaner.rewrite(
            0,
            inputs.size() - 1,
            OUTPUT,
            batches -> copy.append(batches).toCompletableFuture().join());
    for (SegmentFooter input : inputs) {
      read(input.spec(), input.endOffset(), batches -> rewriter.append(batches, ALL));
    }
    Rewriter.Output output = rewriter.finish();
    copy.finish(output.endOffset(), output.digest(), new byte[0]).toCompletableFuture().join();
    atPeak.run();
    Verifier verifier = rewriter.verifier();
    read(copy.spec(), output.endOffset(), verifier::append);
    verifier.finish();
    return output.records();
  }

  private void read(SegmentSpec segment, long endOffset, Reader reader)
      throws CleaningException, StoreException, IOException {
    for (long offset = segment.baseOffset(); offset < endOffset; ) {
      try (LogSlice slice = store.reads().read(segment.id(), offset, endOffset, CHUNK_BYTES)) {
        reader.accept(slice.asBuffer());
        offset = slice.nextOffset();
      }
    }
  }

  private void deleteOutput() {
    store.delete(OUTPUT).toCompletableFuture().join();
  }

  @Override
  public void close() {
    deleteOutput();
    store.close();
  }

  /// Stores batches as sealed segments.
  private static final class Filler {
    private final SegmentStore store;
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private @Nullable SegmentCopy copy;
    private long nextId = 1;
    private long endOffset;
    private long digest;
    private long sizeBytes;

    Filler(SegmentStore store) {
      this.store = store;
    }

    void add(ByteBuffer batch) {
      if (sizeBytes >= SEGMENT_BYTES) {
        seal();
      } else if (batch.remaining() > chunk.remaining()) {
        flush();
      }
      sizeBytes += batch.remaining();
      chunk.put(batch);
    }

    private SegmentCopy flush() {
      if (copy == null) {
        digest = ChainDigest.start(nextId);
        copy =
            store.beginCopy(
                new SegmentSpec(new SegmentId(nextId++), PARTITION, endOffset, 0, false));
      }
      BatchRun run = BatchRun.verify(chunk.flip(), endOffset, 0, digest);
      endOffset = run.endOffset();
      digest = run.digest();
      copy.append(chunk).toCompletableFuture().join();
      chunk.clear();
      return copy;
    }

    void seal() {
      flush().finish(endOffset, digest, new byte[0]).toCompletableFuture().join();
      copy = null;
      sizeBytes = 0;
    }
  }
}
