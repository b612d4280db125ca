package io.floe.storage;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.regex.Pattern;

/// Says of some files and directories that they are synced, and does not sync them: a store above
/// it has the mistake that it acknowledges too early. For tests of what must notice that.
///
/// Thread-safety: as the one behind it.
final class LyingIo extends ForwardingIo {
  private final Pattern unsynced;
  private final Queue<Long> pretended = new ArrayDeque<>();

  /// Lies about each path in which the expression is found.
  LyingIo(StorageIo io, String unsynced) {
    super(io);
    this.unsynced = Pattern.compile(unsynced);
  }

  private boolean isUnsynced(Path path) {
    return unsynced.matcher(path.toString()).find();
  }

  @Override
  public void sync(StorageFile file, long operation) {
    if (isUnsynced(file.path())) {
      pretended.add(operation);
    } else {
      super.sync(file, operation);
    }
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    int count = pretended.size();
    for (int i = 0; i < count; i++) {
      completion.onComplete(pretended.remove(), 0);
    }
    return count + super.reap(completion, count == 0 ? waitNanos : 0);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (!isUnsynced(directory)) {
      super.syncDirectory(directory);
    }
  }
}
