package io.floe.actors.node;

import io.floe.actors.replication.DataPlane;
import io.floe.api.jobs.Jobs;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The data plane of a node that may end while it is still being opened: whoever comes second, the
/// one who opened it or the one who ends the node, closes it.
///
/// Thread-safety: any thread.
final class PlaneInUse {
  private final AtomicReference<@Nullable DataPlane> plane = new AtomicReference<>();
  private volatile boolean isClosed;
  private final Jobs jobs;
  private final @Nullable DataKeyFile keys;
  private final Duration reloadInterval;

  /// The plane follows the file `keys`, if there is one.
  PlaneInUse(Jobs jobs, @Nullable DataKeyFile keys, Duration reloadInterval) {
    this.jobs = jobs;
    this.keys = keys;
    this.reloadInterval = reloadInterval;
  }

  void opened(DataPlane started) {
    plane.set(started);
    if (keys != null) {
      keys.follow(jobs, reloadInterval, started::useKeys);
    }
    if (isClosed) {
      close();
    }
  }

  /// Null before it is open, and once it is closed.
  @Nullable DataPlane get() {
    return plane.get();
  }

  void close() {
    isClosed = true;
    if (keys != null) {
      keys.close();
    }
    DataPlane running = plane.getAndSet(null);
    if (running != null) {
      running.close();
    }
  }
}
