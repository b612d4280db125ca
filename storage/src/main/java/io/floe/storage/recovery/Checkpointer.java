package io.floe.storage.recovery;

import io.floe.storage.StoreException;
import io.floe.storage.StoreTuning;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreCheckpoint;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.write.Backlog;
import io.floe.storage.write.Disk;
import io.floe.storage.write.Journaled;
import io.floe.storage.write.StoreThread;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a [StoreCheckpoint] after every [StoreTuning#checkpointBytes()] and when the store
/// closes.
///
/// Thread-safety: the files thread.
public final class Checkpointer implements MaintenanceThread.Duty {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

  /// 32 MiB of entries, enough for 128 GiB of unsealed segments. Recovery reads the others in full.
  private static final int ENTRIES_MAX = 1 << 20;

  private final StoreLayout layout;
  private final StoreTuning tuning;
  private final StoreThread thread;
  private final Backlog backlog;
  private final Disk disk;
  private final Collection<Journaled> unsealed;
  private long checkpointedBytes;
  private Thread writer = new Thread();

  public Checkpointer(
      StoreLayout layout,
      StoreTuning tuning,
      StoreThread thread,
      Backlog backlog,
      Disk disk,
      Collection<Journaled> unsealed) {
    this.layout = layout;
    this.tuning = tuning;
    this.thread = thread;
    this.backlog = backlog;
    this.disk = disk;
    this.unsealed = unsealed;
  }

  /// Writes on a separate thread: with many segments it would delay those that wait for files.
  @Override
  public void poll() {
    if (backlog.committedBytes() - checkpointedBytes >= tuning.checkpointBytes()
        && !writer.isAlive()) {
      checkpointedBytes = backlog.committedBytes();
      writer = Thread.ofPlatform().name("floe-store-checkpoint").daemon().start(this::save);
    }
  }

  @Override
  public void finish() throws InterruptedException {
    writer.join();
    if (thread.failure() == null) {
      save();
    }
  }

  /// A failure only makes the next recovery slower, so it does not fail the store.
  private void save() {
    try {
      StoreCheckpoint now = capture();
      if (!now.indexes().isEmpty()) {
        disk.replace(layout.checkpoint(), now.encode());
      }
    } catch (StoreException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("path", layout.checkpoint())
          .addKeyValue("cause", e.toString())
          .log("cannot write the checkpoint; the next recovery will take longer");
    }
  }

  /// The indexes of what is synced now. Small segments are left out: reading them costs no more.
  private StoreCheckpoint capture() {
    Map<Long, SparseIndex> indexes = new TreeMap<>();
    long entries = 0;
    for (Journaled each : unsealed) {
      SparseIndex index = each.syncedIndex();
      if (index.size() == 0
          || index.get(index.size() - 1).position() < tuning.checkpointSegmentBytes()) {
        continue;
      }
      index.thin(SparseIndex.IDLE_INTERVAL_BYTES);
      entries += index.size();
      if (entries > ENTRIES_MAX) {
        break;
      }
      indexes.put(each.spec().id().value(), index);
    }
    return new StoreCheckpoint(indexes);
  }
}
