package io.floe.actors.keys;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.model.PartitionId;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.keys.IndexScope;
import io.floe.storage.keys.RunDirectory;
import io.floe.storage.keys.RunIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one partition's key index valid and near the end of its log.
///
/// Whoever needs the index at an offset advances it, so a read waits for no other thread to wake
/// up. [IndexUpkeep] does the same in the background. A cold index begins where another node's
/// ends, and uses that one for the older offsets until it has a copy.
///
/// Thread-safety: any thread that may block and is never interrupted. [#current] does not block.
final class PartitionIndex {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionIndex.class);

  /// How long one call may index, or wait for another that does.
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Fewer offsets are quicker to index than to borrow. An index with runs gives them up only if it
  /// lags by more than a restart explains.
  private static final long COLD_LAG = 1_000;

  private static final long WARM_LAG = 2_000_000;

  /// A node that restarts is back within this time, and a rebuild can take far longer.
  private static final long PEER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// What the metadata says, derived once for each of its versions.
  private record Facts(TopicRecord topic, PartitionRecord record, IndexScope scope) {}

  private final Log node;
  private final IndexPeers peers;
  private final PartitionId id;
  private final Path directory;
  private final ReentrantLock indexing = new ReentrantLock(true);
  private final KeyIndexer indexer = new KeyIndexer();
  final LongAdder conflicts = new LongAdder();

  private volatile @Nullable Facts facts;
  private volatile @Nullable IndexView view;
  private volatile boolean isFlushWanted;
  private volatile boolean isClosed;
  private @Nullable Long peerLostNanos;

  PartitionIndex(Log node, IndexPeers peers, PartitionId id, Path directory) {
    this.node = node;
    this.peers = peers;
    this.id = id;
    this.directory = directory;
  }

  PartitionId id() {
    return id;
  }

  @SuppressWarnings("ReferenceEquality") // Each version is one object.
  private @Nullable Facts facts() {
    MetadataState metadata = node.metadata();
    TopicRecord topic = metadata.topic(id.topic());
    Facts known = facts;
    if (known == null || known.topic != topic) {
      PartitionRecord record =
          topic == null || !KeyConfigs.hasIndex(topic) ? null : topic.partition(id.index());
      known =
          topic == null || record == null
              ? null
              : new Facts(
                  topic,
                  record,
                  new IndexScope(
                      metadata.clusterId(),
                      id,
                      KeyConfigs.isVersioned(topic),
                      topic.isCompacted(),
                      record.gaps()));
      facts = known;
    }
    return known;
  }

  /// Null if the topic no longer has an index.
  @Nullable PartitionRecord record() {
    Facts now = facts();
    return now == null ? null : now.record;
  }

  /// This node's replica; null if it has none that it may read.
  @Nullable PartitionLog log() {
    PartitionLog led = node.partition(Caller.NODE, id);
    PartitionReplica replica = led == null ? node.replica(Caller.NODE, id) : null;
    return replica == null ? led : replica.log();
  }

  /// The index as it is; null if it must be opened first.
  @Nullable IndexView current() {
    IndexView open = view;
    Facts now = facts();
    if (open == null
        || now == null
        || open.local().isClosed()
        || !open.local().scope().equals(now.scope)) {
      return null;
    }
    PartitionLog log = log();
    return log != null && hasLostRecords(log, open.local()) ? null : open;
  }

  /// Records from before the topic had `floe.durability=synced` can be lost, and their offsets
  /// reused.
  private static boolean hasLostRecords(PartitionLog log, RunIndex index) {
    RunIndex.LastBatch last = index.lastBatch();
    return log.keptEnd(last.endOffset(), last.epoch()) < last.endOffset();
  }

  /// The index, if it is open and needs no other node's.
  @Nullable RunIndex complete() {
    IndexView open = current();
    return open == null || open.older() != null ? null : open.local();
  }

  /// Indexes towards an offset for a moment. The result may be short of it, and is null if the
  /// index is not open.
  @Nullable IndexView advance(long target) throws IOException {
    IndexView open = current();
    if ((open != null && open.position() >= target) || !tryLock()) {
      return open;
    }
    try {
      open = opened();
      Facts now = facts();
      PartitionLog log = log();
      long deadlineNanos = System.nanoTime() + SLICE_NANOS;
      do {
        if (isFlushWanted || indexer.isFull(open.local())) {
          flush();
        }
      } while (log != null
          && now != null
          && open.position() < Math.min(target, log.highWatermark())
          && System.nanoTime() - deadlineNanos < 0
          && indexer.step(log, open.local(), KeyConfigs.skipsDamage(now.topic)));
      return open;
    } finally {
      indexing.unlock();
    }
  }

  /// As [#advance], but fails with the reason unless the index has reached the offset.
  IndexView require(PartitionLog log, long target) throws IOException {
    IndexView open = advance(target);
    if (open != null && open.position() >= target) {
      return open;
    }
    throw new IOException(
        open == null
            ? "the key index is opening"
            : open.position() >= log.lastStableOffset()
                    && log.lastStableOffset() < log.highWatermark()
                ? "a transaction is open at offset " + open.position()
                : "the key index has reached offset %d of %d".formatted(open.position(), target));
  }

  private boolean tryLock() {
    try {
      return indexing.tryLock(SLICE_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      return false;
    }
  }

  private IndexView opened() throws IOException {
    IndexView open = current();
    Facts now = facts();
    if (open != null) {
      return open;
    }
    if (now == null || isClosed) {
      throw new IOException("the key index was closed");
    }
    IndexView before = view;
    if (before != null) {
      before.local().close();
    }
    long logStart = now.record.logStartOffset();
    RunIndex index = RunIndex.open(directory, now.scope, logStart);
    PartitionLog log = log();
    if (log != null && hasLostRecords(log, index)) {
      index = index.restartAt(logStart);
    }
    long worthwhile = index.position() + (index.runCount() == 0 ? COLD_LAG : WARM_LAG);
    RemoteIndex older =
        log != null && log.highWatermark() > worthwhile
            ? peers.furthest(now.scope, logStart, log.highWatermark() - COLD_LAG)
            : null;
    if (older == null || older.end() <= worthwhile) {
      return show(index, null);
    }
    LOG.atInfo()
        .addKeyValue("partition", id)
        .addKeyValue("peer", older.node())
        .addKeyValue("offset", older.end())
        .log("using another node's key index while copying it");
    return show(index.restartAt(older.end()), older);
  }

  private IndexView show(RunIndex index, @Nullable RemoteIndex older) throws IOException {
    IndexView shown = new IndexView(index, older);
    view = shown;
    peerLostNanos = null;
    if (isClosed) {
      index.close();
    }
    return shown;
  }

  /// Replaces a node that has stopped answering for the older offsets. If none has them for long,
  /// the index starts again from the log.
  void replacePeer() throws IOException {
    indexing.lock();
    try {
      IndexView open = current();
      RemoteIndex failed = open == null ? null : open.older();
      if (open == null || failed == null) {
        return;
      }
      RemoteIndex other = peers.furthest(open.local().scope(), failed.from(), failed.end());
      if (other != null && other.end() >= failed.end()) {
        show(open.local(), other.upTo(failed.end()));
      } else if (peerLostNanos == null) {
        peerLostNanos = System.nanoTime();
      } else if (System.nanoTime() - peerLostNanos > PEER_WAIT_NANOS) {
        LOG.atWarn()
            .addKeyValue("partition", id)
            .log("no node has the key index; rebuilding it from the log");
        show(open.local().restartAt(failed.from()), null);
      }
    } finally {
      indexing.unlock();
    }
  }

  /// Copies the older offsets, if another node has them.
  void copy(long bytesPerSecond) throws IOException {
    IndexView open = current();
    RemoteIndex older = open == null ? null : open.older();
    if (open == null || older == null) {
      return;
    }
    open.local().prepend(older.from(), new IndexCopy(older, open.local(), bytesPerSecond));
    indexing.lock();
    try {
      if (!open.local().isClosed()) {
        show(open.local(), null);
      }
    } finally {
      indexing.unlock();
    }
  }

  /// Makes the next [#advance] write the table to disk.
  void wantFlush() {
    isFlushWanted = true;
  }

  boolean isFlushWanted() {
    return isFlushWanted;
  }

  void flush() throws IOException {
    indexing.lock();
    try {
      indexer.flush(opened().local());
      isFlushWanted = false;
    } finally {
      indexing.unlock();
    }
  }

  /// Closes the files for good, without waiting for the indexer.
  void close() throws IOException {
    isClosed = true;
    IndexView open = view;
    if (open != null) {
      open.local().close();
    }
  }

  void delete() throws IOException {
    close();
    indexing.lock();
    try {
      RunDirectory.delete(directory);
    } finally {
      indexing.unlock();
    }
  }
}
