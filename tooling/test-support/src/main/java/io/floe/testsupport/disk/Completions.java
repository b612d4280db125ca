package io.floe.testsupport.disk;

import io.floe.storage.io.StorageIo;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Collects what a [StorageIo] hands over, in the order in which it came.
public final class Completions implements StorageIo.Completion {
  private static final long DEADLINE_NANOS = Duration.ofSeconds(20).toNanos();

  public final Map<Long, Integer> results = new LinkedHashMap<>();

  @Override
  public void onComplete(long operation, int result) {
    if (results.put(operation, result) != null) {
      throw new AssertionError("operation " + operation + " completed twice");
    }
  }

  /// Reaps until that many have come altogether.
  public Completions await(StorageIo io, int count) {
    long start = System.nanoTime();
    while (results.size() < count) {
      long remainingNanos = DEADLINE_NANOS - (System.nanoTime() - start);
      if (remainingNanos <= 0) {
        throw new AssertionError("timed out waiting for " + count + " completions: " + results);
      }
      io.reap(this, remainingNanos);
    }
    if (results.size() != count) {
      throw new AssertionError("expected " + count + " completions: " + results);
    }
    return this;
  }

  /// Result of the only operation that was in flight.
  public static int one(StorageIo io) {
    return new Completions().await(io, 1).results.values().iterator().next();
  }
}
