package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces a lost journal with one in which each unsealed segment ends after the valid batches at
/// the start of its file. What only the lost journal had is gone without a trace, so this is only
/// for a cluster recovery, which skips the offsets that may have been used.
///
/// Thread-safety: the thread that opens the store.
public final class JournalRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(JournalRebuild.class);

  private final StoreLayout layout;
  private final Disk disk;
  private final MemorySegment window =
      AlignedMemory.allocate(Arena.ofAuto(), SegmentScan.WINDOW_BYTES);

  public JournalRebuild(StoreLayout layout, Disk disk) {
    this.layout = layout;
    this.disk = disk;
  }

  /// Writes both files durably, in place of any that are there.
  public void run(long incarnation, long sizeBytesMin) throws StoreException, IOException {
    List<SegmentId> unsealed = unsealed();
    long recordBytes = (long) unsealed.size() * TailRecord.HEADER_BYTES;
    long sizeBytes = AlignedMemory.roundUp(sizeBytesMin + 2 * recordBytes, Disk.BLOCK_BYTES);
    TailJournal journal = new TailJournal(incarnation, new StorageFile[0], 0, 1, 1, sizeBytes);
    ByteBuffer records = journal.begin(recordBytes);
    for (SegmentId id : unsealed) {
      SegmentSpec spec = spec(id);
      SegmentEnd end = validEnd(spec);
      if (end.position() > 0) {
        TailRecord.putHeader(records, TailRecord.Kind.SYNCED, spec, end, end, 0);
      }
    }
    disk.delete(layout.journal(0));
    disk.delete(layout.journal(1));
    disk.delete(layout.reserve());
    JournalRecovery.create(layout, disk, sizeBytes);
    StorageFile file = disk.openBlocks(layout.journal(0), StorageIo.Mode.WRITE);
    try {
      disk.write(file, 0, journal.seal());
      disk.sync(file);
    } finally {
      disk.io().close(file);
    }
    disk.syncDirectory(layout.journalDirectory());
  }

  private List<SegmentId> unsealed() throws IOException {
    try (Stream<Path> files = Files.walk(layout.segments(), 2)) {
      return files
          .flatMapToLong(
              file -> StoreLayout.number(file.getFileName().toString(), StoreLayout.OPEN).stream())
          .sorted()
          .mapToObj(SegmentId::new)
          .filter(id -> Files.exists(layout.log(id)))
          .filter(
              id ->
                  Stream.of(layout.footer(id), layout.copied(id), layout.deleted(id))
                      .noneMatch(Files::exists))
          .toList();
    }
  }

  private SegmentSpec spec(SegmentId id) throws StoreException, IOException {
    Path file = layout.open(id);
    try {
      return SegmentDescriptor.decode(ChecksummedFile.readWithRetries(file), file).spec();
    } catch (StoreException e) {
      e.throwIfUnsupported();
      throw new StoreException(
          e.category(),
          e.getMessage() + " and the journal is lost: move the segment's files away to go on",
          e);
    }
  }

  private SegmentEnd validEnd(SegmentSpec spec) throws StoreException, IOException {
    StorageFile file = disk.openBlocks(layout.log(spec.id()), StorageIo.Mode.WRITE);
    try {
      disk.sync(file);
      RetriedReads reads = new RetriedReads(disk, file);
      ByteWindow.Source source =
          (position, target) -> reads.read(position, target, (at, to) -> disk.read(file, at, to));
      SegmentScan scan =
          new SegmentScan(
              new ByteWindow(source, window, List.of()),
              Files.size(file.path()),
              spec,
              Integer.MAX_VALUE);
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        // Advances the scan over the valid batches.
      }
      SegmentEnd end = new SegmentEnd(scan.offset(), scan.position(), scan.digest());
      reportBatchesBehind(spec, scan);
      return end;
    } finally {
      disk.io().close(file);
    }
  }

  /// The chain digest cannot be continued over a gap, so valid batches behind one are dropped.
  private static void reportBatchesBehind(SegmentSpec spec, SegmentScan scan)
      throws StoreException, IOException {
    long endOffset = scan.offset();
    int batches = 0;
    while (scan.skipDamage(Long.MAX_VALUE - 1)) {
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        batches++;
      }
    }
    if (batches > 0) {
      LOG.atError()
          .addKeyValue("segment", spec.id())
          .addKeyValue("offset", endOffset)
          .log(
              "the journal is lost and the segment is damaged: this replica ends here, without {}"
                  + " valid batches up to offset {}",
              batches,
              scan.offset());
    }
  }
}
