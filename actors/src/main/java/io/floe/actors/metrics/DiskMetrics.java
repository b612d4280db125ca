package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Each directory of the store, and their free space together, as of the last [#refresh].
///
/// Thread-safety: any thread.
public final class DiskMetrics implements MetricSource {
  private final SegmentStore store;
  private volatile List<Usage> usages = List.of();

  private volatile List<JournalUsage> journals = List.of();

  /// Of a journal that is not with its segments.
  private record JournalUsage(String dir, long freeBytes, long sizeBytes) {}

  private record Usage(
      StoreDisk disk, FileStore fileSystem, long freeBytes, long sizeBytes, int replicas) {}

  public DiskMetrics(SegmentStore store) {
    this.store = store;
  }

  /// Measures the disks. Blocks.
  public void refresh() throws IOException {
    List<Usage> measured = new ArrayList<>();
    List<JournalUsage> measuredJournals = new ArrayList<>();
    try {
      for (StoreDisk disk : store.disks()) {
        SegmentStore part = disk.store();
        FileStore fileSystem = Files.getFileStore(part.directory());
        measured.add(
            new Usage(
                disk,
                fileSystem,
                part.usableBytes(),
                fileSystem.getTotalSpace(),
                part.segments().size()));
        Path journal = part.journalDirectory();
        if (!journal.equals(part.directory())) {
          FileStore volume = Files.getFileStore(journal);
          measuredJournals.add(
              new JournalUsage(
                  journal.toString(), volume.getUsableSpace(), volume.getTotalSpace()));
        }
      }
    } catch (IOException e) {
      usages = List.of();
      journals = List.of();
      throw e;
    }
    usages = measured;
    journals = measuredJournals;
  }

  @Override
  public void collect(MetricSink sink) {
    for (JournalUsage journal : journals) {
      sink.value(Metric.STORE_DIR_FREE_BYTES, (double) journal.freeBytes, journal.dir);
      sink.value(Metric.STORE_DIR_SIZE_BYTES, (double) journal.sizeBytes, journal.dir);
    }
    Set<FileStore> counted = new HashSet<>();
    for (Usage usage : usages) {
      SegmentStore part = usage.disk.store();
      String dir = part.directory().toAbsolutePath().toString();
      sink.value(Metric.STORE_DIR_FREE_BYTES, (double) usage.freeBytes, dir);
      sink.value(Metric.STORE_DIR_SIZE_BYTES, (double) usage.sizeBytes, dir);
      sink.value(Metric.STORE_DIR_REPLICAS, usage.replicas, dir);
      sink.value(Metric.STORE_DIR_CORDONED, usage.disk.isCordoned() ? 1 : 0, dir);
      sink.histogram(
          Metric.STORE_DIR_SYNC_DURATION_SECONDS, part.statistics().commits().synced(), dir);
      if (!usage.disk.isCordoned() && counted.add(usage.fileSystem)) {
        sink.value(Metric.DISK_FREE_BYTES, (double) usage.freeBytes);
        sink.value(Metric.DISK_SIZE_BYTES, (double) usage.sizeBytes);
      }
    }
  }
}
