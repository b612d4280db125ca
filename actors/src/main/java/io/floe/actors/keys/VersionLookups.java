package io.floe.actors.keys;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.Admission;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.replication.core.VersionClaim;
import io.floe.model.batch.SharedReaders;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.PartitionRecord;
import io.floe.storage.keys.IndexEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the last versions of each batch's keys, before the batch goes to the writer. It keeps the
/// order of a partition's batches.
///
/// A small batch whose keys are all in memory is looked up on the calling thread. Any other batch
/// waits for a thread that may block, and so do those behind it.
///
/// Thread-safety: any thread; nothing blocks. The partition's limit of pending bytes bounds the
/// queue.
public final class VersionLookups {
  /// How far the index may trail the log. The writer remembers the versions in between.
  private static final long LAG_MAX = 16_384;

  private static final int INLINE_BYTES_MAX = 16 << 10;

  /// A batch holds its listener's memory while it waits.
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration PAUSE = Duration.ofMillis(10);

  /// Receives the outcome for one batch, and must not block.
  public interface Receiver {
    /// Takes the lookup's result, which is null for an append that needs none.
    void found(@Nullable VersionClaim claim);

    /// The batch must be refused, and may be sent again.
    void unavailable(String cause);
  }

  private record Waiting(@Nullable ByteBuffer batch, Receiver receiver, long deadlineNanos) {}

  private final PartitionLog log;
  private final Supplier<@Nullable PartitionIndex> indexes;
  private final Executor threads;
  private final Jobs jobs;
  private final KeyDigest.Hasher hasher = new KeyDigest.Hasher();

  /// Whoever adds the first element works on it, and on all that follow.
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

  /// The writer may have forgotten everything below an earlier lookup's position.
  private long lastAsOf;

  VersionLookups(
      PartitionLog log, Supplier<@Nullable PartitionIndex> indexes, Executor threads, Jobs jobs) {
    this.log = log;
    this.indexes = indexes;
    this.threads = threads;
    this.jobs = jobs;
  }

  /// Looks up a batch that has passed admission.
  ///
  /// @param batch null for an append that only has to keep its place
  public void submit(@Nullable ByteBuffer batch, Receiver receiver) {
    Waiting waiting = new Waiting(batch, receiver, System.nanoTime() + TIMEOUT_NANOS);
    synchronized (queue) {
      queue.add(waiting);
      if (queue.size() > 1) {
        return;
      }
    }
    VersionClaim claim = batch == null ? null : findInMemory(batch);
    if (batch == null || claim != null) {
      receiver.found(claim);
      if (finish() == null) {
        return;
      }
    }
    startDrain();
  }

  public void countConflict() {
    PartitionIndex index = indexes.get();
    if (index != null) {
      index.conflicts.increment();
    }
  }

  /// Removes the first batch, and returns the next.
  private @Nullable Waiting finish() {
    synchronized (queue) {
      queue.remove();
      return queue.peek();
    }
  }

  private void startDrain() {
    try {
      threads.execute(this::drain);
    } catch (RejectedExecutionException _) {
      // The node is stopping, and answers every append as it does.
    }
  }

  /// Handles one batch, so that a busy partition does not keep a thread from the others.
  private void drain() {
    Waiting waiting;
    synchronized (queue) {
      waiting = queue.element();
    }
    try {
      VersionClaim claim = waiting.batch == null ? null : find(waiting.batch);
      waiting.receiver.found(claim);
    } catch (IOException | RuntimeException e) {
      if (System.nanoTime() - waiting.deadlineNanos < 0) {
        var _ = jobs.after("key-lookup", PAUSE, this::startDrain);
        return;
      }
      String cause = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
      // Each further attempt could take as long again.
      do {
        waiting.receiver.unavailable(cause);
        waiting = finish();
      } while (waiting != null
          && waiting.batch != null
          && System.nanoTime() - waiting.deadlineNanos >= 0);
      if (waiting != null) {
        startDrain();
      }
      return;
    }
    if (finish() != null) {
      startDrain();
    }
  }

  /// The position at which the writer accepts a lookup. It knows nothing from before its first
  /// segment.
  private long target(PartitionIndex index) {
    PartitionRecord record = index.record();
    return Math.max(
        Math.max(lastAsOf, log.highWatermark() - LAG_MAX),
        record == null ? 0 : record.last().baseOffset());
  }

  private @Nullable VersionClaim findInMemory(ByteBuffer batch) {
    PartitionIndex index = indexes.get();
    IndexView view = index == null ? null : index.current();
    if (index == null
        || view == null
        || view.position() < target(index)
        || batch.remaining() > INLINE_BYTES_MAX
        || Admission.needsDecompression(batch)) {
      return null;
    }
    long asOf = view.position();
    List<VersionClaim.Key> keys = keysOf(batch);
    Map<KeyDigest, IndexEntry> found = new HashMap<>();
    for (VersionClaim.Key key : keys) {
      IndexEntry entry = view.local().latestInMemory(key.digest());
      if (entry == null) {
        return null;
      }
      found.put(key.digest(), entry);
    }
    return claim(keys, found, asOf);
  }

  private VersionClaim find(ByteBuffer batch) throws IOException {
    PartitionIndex index = indexes.get();
    if (index == null) {
      throw new IOException("the key index is opening");
    }
    List<VersionClaim.Key> keys = keysOf(batch);
    IndexView view = index.require(log, target(index));
    long asOf = view.position();
    return claim(keys, view.latest(keys.stream().map(VersionClaim.Key::digest).toList()), asOf);
  }

  private VersionClaim claim(
      List<VersionClaim.Key> keys, Map<KeyDigest, IndexEntry> found, long asOf) {
    lastAsOf = asOf;
    keys.replaceAll(
        key -> {
          IndexEntry entry = found.get(key.digest());
          return entry == null
              ? key
              : new VersionClaim.Key(
                  key.digest(), key.recordIndex(), key.previous(), key.version(), entry.version());
        });
    return new VersionClaim(keys, asOf);
  }

  private List<VersionClaim.Key> keysOf(ByteBuffer batch) {
    return SharedReaders.read(
        batch,
        batch.position(),
        record -> {
          Map<KeyDigest, VersionClaim.Key> keys = new LinkedHashMap<>();
          for (int i = 0; record.next(); i++) {
            KeyDigest digest = hasher.hashKey(record).digest();
            long version = Versions.of(record);
            VersionClaim.Key first = keys.get(digest);
            keys.put(
                digest,
                first == null
                    ? new VersionClaim.Key(
                        digest, i, Versions.previous(record, version), version, 0)
                    : new VersionClaim.Key(
                        digest, first.recordIndex(), first.previous(), version, 0));
          }
          return new ArrayList<>(keys.values());
        });
  }
}
