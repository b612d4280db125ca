package io.floe.storage;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.testsupport.disk.ForwardingIo;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Detects memory that changes between the submission of a write and its completion.
///
/// Thread-safety: as the one behind it; [#violations] may be read by any thread.
public final class StableMemoryIo extends ForwardingIo {
  public final List<String> violations = new CopyOnWriteArrayList<>();

  /// Runs on the submitting thread while a write to that file is in flight.
  public volatile Consumer<StorageFile> duringWrite = file -> {};

  private final Map<Long, Write> inFlight = new HashMap<>();

  private record Write(StorageFile file, long position, MemorySegment source, MemorySegment copy) {}

  public StableMemoryIo(StorageIo io) {
    super(io);
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    MemorySegment copy = MemorySegment.ofArray(source.toArray(ValueLayout.JAVA_BYTE));
    inFlight.put(operation, new Write(file, position, source, copy));
    super.write(file, position, source, operation);
    duringWrite.accept(file);
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    return super.reap(
        (operation, result) -> {
          Write write = inFlight.remove(operation);
          long changedAt = write == null ? -1 : write.source.mismatch(write.copy);
          if (write != null && changedAt >= 0) {
            violations.add(write.file.path() + " at byte " + (write.position + changedAt));
          }
          completion.onComplete(operation, result);
        },
        waitNanos);
  }
}
