package io.floe.actors.node;

import io.floe.storage.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
  private final Duration interval;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread =
      Thread.ofPlatform().name("floe-generations").daemon().unstarted(this::run);
  private boolean isFailing;

  private GenerationWriter(
      DirectoryGenerations generations, Supplier<@Nullable String> clusterId, Duration interval) {
    this.generations = generations;
    this.clusterId = clusterId;
    this.interval = interval;
  }

  /// Returns when the first generation is durable.
  ///
  /// @param clusterId null until the node has joined a cluster
  static GenerationWriter start(
      DirectoryGenerations generations, Supplier<@Nullable String> clusterId, Duration interval) {
    GenerationWriter writer = new GenerationWriter(generations, clusterId, interval);
    writer.advance(true);
    writer.thread.start();
    return writer;
  }

  private void run() {
    try {
      while (!closing.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
        advance(false);
      }
      advance(true);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void advance(boolean evenOnOneDisk) {
    String cluster = clusterId.get();
    try {
      if (cluster != null && (evenOnOneDisk || generations.areApart())) {
        generations.advance(cluster);
      }
      isFailing = false;
    } catch (StoreException | IOException e) {
      if (!isFailing) {
        LOG.atWarn()
            .addKeyValue("cause", e.toString())
            .log("cannot list the node's directories to write their generation");
      }
      isFailing = true;
    }
  }

  /// Call it before the data directory is unlocked.
  @Override
  public void close() {
    closing.countDown();
    try {
      var _ = thread.join(CLOSE_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
