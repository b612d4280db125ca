package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.write.DataFiles;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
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

  private final StoreLayout layout;
  private final Disk disk;
  private final MaintenanceThread thread;
  private final SegmentCreator creator;
  private final int batchMax;
  private final Queue<Request> toOpen = new ConcurrentLinkedQueue<>();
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
  public void wakeUp() {
    thread.wakeUp();
  }

  @Override
  public void poll() throws StoreException {
    List<Request> withoutFiles = new ArrayList<>();
    closeQueued();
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
