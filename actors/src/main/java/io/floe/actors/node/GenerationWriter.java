package io.floe.actors.node;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances a node's [DirectoryGenerations] when it starts and when it stops. Directories on
/// several disks are also advanced in between, because a snapshot of one is usually restored after
/// a crash.
///
/// Thread-safety: any thread.
final class GenerationWriter implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(GenerationWriter.class);

  /// A hung disk must not keep the node from stopping.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final DirectoryGenerations generations;
  private final Supplier<@Nullable String> clusterId;
  private final Job job;

  /// Returns when the first generation is durable.
  ///
  /// @param clusterId null until the node has joined a cluster
  GenerationWriter(
      Jobs jobs,
      DirectoryGenerations generations,
      Supplier<@Nullable String> clusterId,
      Duration interval) {
    this.generations = generations;
    this.clusterId = clusterId;
    advanceOnce();
    job = jobs.repeat("generations", Pace.every(interval).delayed(), () -> advance(false));
  }

  private void advanceOnce() {
    try {
      advance(true);
    } catch (StoreException | IOException e) {
      LOG.atWarn()
          .addKeyValue("cause", e.toString())
          .log("cannot list the node's directories to write their generation");
    }
  }

  private synchronized void advance(boolean evenOnOneDisk) throws StoreException, IOException {
    String cluster = clusterId.get();
    if (cluster != null && (evenOnOneDisk || generations.areApart())) {
      generations.advance(cluster);
    }
  }

  /// Call it before the data directory is unlocked.
  @Override
  public void close() {
    job.close();
    Jobs.runLast("generations", CLOSE_TIMEOUT, this::advanceOnce);
  }
}
