package io.floe.storage.scrub;

import io.floe.model.SegmentId;
import io.floe.storage.OffsetRange;
import io.floe.storage.ScrubResult;
import io.floe.storage.StoreException;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one [Scrub] at a time on its own thread and marks the damage that it finds.
///
/// Thread-safety: any thread.
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  private final StoreLayout layout;
  private final Disk disk;
  private final MaintenanceThread maintenance;
  private final HeldSegments held;
  private final MarkTable marks;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("floe-store-scrub").daemon().factory());
  private volatile boolean isClosed;

  public Scrubber(
      StoreLayout layout,
      Disk disk,
      MaintenanceThread maintenance,
      HeldSegments held,
      MarkTable marks) {
    this.layout = layout;
    this.disk = disk;
    this.maintenance = maintenance;
    this.held = held;
    this.marks = marks;
  }

  public CompletableFuture<ScrubResult> verify(SegmentId id, long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "bytesPerSecond is " + bytesPerSecond + ", must be 1 or more");
    }
    CompletableFuture<ScrubResult> done = new CompletableFuture<>();
    try {
      thread.execute(
          () -> {
            try {
              done.complete(verifyNow(id, bytesPerSecond));
            } catch (StoreException | IOException | RuntimeException e) {
              done.completeExceptionally(e);
            } catch (Error e) {
              done.completeExceptionally(e);
              throw e;
            }
          });
    } catch (RejectedExecutionException e) {
      done.completeExceptionally(
          new StoreException(StoreException.Category.FAILED, "the store is closed", e));
    }
    return done;
  }

  private ScrubResult verifyNow(SegmentId id, long bytesPerSecond)
      throws StoreException, IOException {
    StoredSegment segment = held.stored(id);
    if (segment == null || !segment.isSealed() || !segment.pin()) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is not sealed, or not in the store " + layout.directory());
    }
    ScrubResult found;
    try {
      found = new Scrub(segment, layout, disk, bytesPerSecond, () -> isClosed).run();
    } finally {
      segment.unpin();
    }
    List<OffsetRange> fresh =
        found instanceof ScrubResult.Damaged damaged ? damaged.ranges() : List.of();
    List<OffsetRange> all = Disk.awaitValue(maintenance.compute(() -> mark(segment, fresh)));
    if (found instanceof ScrubResult.Damaged damaged) {
      return new ScrubResult.Damaged(id, all, damaged.sizeBytes(), damaged.problem());
    }
    // What was marked before stays so until it is copied, even if the disk gives it back today.
    return all.isEmpty()
        ? found
        : new ScrubResult.Damaged(id, all, found.sizeBytes(), "previously marked as damaged");
  }

  private List<OffsetRange> mark(StoredSegment segment, List<OffsetRange> found)
      throws StoreException {
    if (held.stored(segment.id) != segment) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + segment.id + " was deleted or replaced while it was verified");
    }
    List<OffsetRange> all = marks.addDamage(segment.id, found);
    segment.damaged(all);
    return all;
  }

  /// Ends the scrub that runs; those that wait are refused.
  @Override
  public void close() {
    isClosed = true;
    thread.shutdown();
    try {
      // The scrub looks at the flag before each read.
      if (!thread.awaitTermination(10, TimeUnit.SECONDS)) {
        // Not thrown: the rest of the store has to end too.
        LOG.atWarn()
            .addKeyValue("path", layout.directory())
            .log("timed out waiting for the scrub to stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
