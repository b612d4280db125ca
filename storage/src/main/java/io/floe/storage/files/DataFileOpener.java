package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.DataFiles;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Opens and closes data files for write-back.
///
/// Thread-safety: [#poll] the files thread; the rest any thread.
public final class DataFileOpener implements DataFiles, MaintenanceThread.Duty {
  private record Request(SegmentTail tail, CompletableFuture<StorageFile> done) {}

  /// Less free space is left to the records themselves.
  private static final long ALLOCATION_FREE_BYTES_MIN = 1L << 30;

  private final StoreLayout layout;
  private final Disk disk;
  private final MaintenanceThread thread;
  private final SegmentCreator creator;
  private final int batchMax;
  private final Queue<Request> toOpen = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> allocations = new ConcurrentLinkedQueue<>();
  private final Queue<StorageFile> toClose = new ConcurrentLinkedQueue<>();

  public DataFileOpener(
      StoreLayout layout,
      Disk disk,
      MaintenanceThread thread,
      SegmentCreator creator,
      OpenFileBudget budget) {
    this.layout = layout;
    this.disk = disk;
    this.thread = thread;
    this.creator = creator;
    this.batchMax = budget.createdMax();
  }

  @Override
  public CompletableFuture<StorageFile> open(SegmentTail tail) {
    CompletableFuture<StorageFile> done = new CompletableFuture<>();
    toOpen.add(new Request(tail, done));
    thread.wakeUp();
    return done;
  }

  @Override
  public void close(StorageFile file) {
    toClose.add(file);
    thread.wakeUp();
  }

  @Override
  public CompletableFuture<Void> allocate(SegmentTail tail, long from, long to) {
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () -> tryAllocate(layout.log(tail.spec().id()), from, to), allocations::add);
    thread.wakeUp();
    return done;
  }

  private void tryAllocate(Path log, long from, long to) {
    StorageIo io = disk.io();
    try {
      // A file system that copies on write does not use the blocks, or has a cheap log.
      if (io.overwritesInPlace(layout.directory())
          && io.usableBytes(layout.directory()) >= ALLOCATION_FREE_BYTES_MIN) {
        // A descriptor of its own, because file channels keep a second one for this.
        StorageFile file = io.open(log, StorageIo.Mode.WRITE, false);
        try {
          var _ = io.allocate(file, from, to);
        } finally {
          io.close(file);
        }
      }
    } catch (IOException e) {
      // The flush allocates its own blocks, and reports what is wrong.
    }
  }

  @Override
  public void wakeUp() {
    thread.wakeUp();
  }

  @Override
  public void poll() throws StoreException {
    List<Request> withoutFiles = new ArrayList<>();
    closeQueued();
    Runnable allocation;
    while ((allocation = allocations.poll()) != null) {
      allocation.run();
    }
    Request request;
    while (withoutFiles.size() < batchMax && (request = toOpen.poll()) != null) {
      if (request.tail.lifecycle().hasFiles()) {
        openNow(request);
      } else {
        withoutFiles.add(request);
      }
    }
    if (withoutFiles.isEmpty()) {
      return;
    }
    Map<SegmentTail, StoreException> shortages =
        creator.create(withoutFiles.stream().map(Request::tail).toList());
    for (Request each : withoutFiles) {
      StoreException shortage = shortages.get(each.tail);
      if (shortage == null) {
        openNow(each);
      } else {
        each.done.completeExceptionally(shortage);
      }
    }
  }

  private void closeQueued() {
    StorageFile file;
    while ((file = toClose.poll()) != null) {
      disk.io().close(file);
    }
  }

  private void openNow(Request request) {
    closeQueued();
    try {
      request.done.complete(disk.openCached(layout.log(request.tail.spec().id())));
    } catch (StoreException e) {
      request.done.completeExceptionally(e);
    }
  }
}
