package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreCheckpoint;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks each unsealed segment against its last record in the tail journal, after the replay, and
/// decides where it ends and which ranges are damaged or in doubt. It reads from the last
/// checkpoint on, bypasses the page cache, and changes nothing.
///
/// Thread-safety: the thread that opens the store; it uses a pool of its own for many segments.
final class SegmentVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentVerifier.class);

  private static final OffsetRange EMPTY_RANGE = new OffsetRange(0, 0);

  /// What the verification of one segment found.
  record Verdict(
      SegmentSpec spec,
      @SuppressWarnings("ArrayRecordComponent") byte[] producerState,
      long end,
      long position,
      long digest,
      OffsetRange inDoubt,
      List<OffsetRange> damaged,
      SparseIndex index,
      boolean isRecorded,
      boolean isLost) {}

  private final StoreLayout layout;
  private final Disk disk;
  private final TailJournalReader journal;
  private final StoreMarks oldMarks;
  private final Set<Long> descriptors;
  private final Set<Long> logs;
  private final boolean wasMachineDown;
  private final StoreCheckpoint checkpoint;
  private final int indexIntervalBytes;

  /// The unused read-ahead buffers. Each serves one file at a time.
  private final Queue<ReadAhead> readAheads = new ConcurrentLinkedQueue<>();

  /// The unused scan buffers. Allocating one for each of thousands of segments would force garbage
  /// collections.
  private final Queue<MemorySegment> windows = new ConcurrentLinkedQueue<>();

  /// @param descriptors the segments that have a descriptor file
  /// @param logs the segments that have a data file
  /// @param wasMachineDown whether unsynced writes may have been lost
  SegmentVerifier(
      StoreLayout layout,
      Disk disk,
      TailJournalReader journal,
      StoreMarks oldMarks,
      Set<Long> descriptors,
      Set<Long> logs,
      boolean wasMachineDown,
      StoreCheckpoint checkpoint,
      int indexIntervalBytes) {
    this.layout = layout;
    this.disk = disk;
    this.journal = journal;
    this.oldMarks = oldMarks;
    this.descriptors = descriptors;
    this.logs = logs;
    this.wasMachineDown = wasMachineDown;
    this.checkpoint = checkpoint;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  /// Returns the verdicts in the order of the ids.
  List<Verdict> verifyAll(List<Long> ids) throws StoreException, IOException {
    return EachSegment.run(ids, this::verify);
  }

  private @Nullable Verdict verify(long number) throws StoreException, IOException {
    SegmentId id = new SegmentId(number);
    TailRecord last = journal.last(number);
    SegmentDescriptor descriptor = null;
    String descriptorProblem = null;
    if (descriptors.contains(number)) {
      try {
        descriptor =
            SegmentDescriptor.decode(
                ChecksummedFile.readWithRetries(layout.open(id)), layout.open(id));
      } catch (StoreException e) {
        e.throwIfUnsupported();
        descriptorProblem = e.getMessage();
      }
    } else {
      descriptorProblem = layout.open(id) + " is missing";
    }
    if (descriptor == null && last == null) {
      // The descriptor and a journal record both exist before the first acknowledgement. So nothing
      // was acknowledged, unless the journal itself is damaged.
      if (journal.isDamaged() || journal.isAmbiguous()) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            descriptorProblem
                + " and the tail journal is damaged: what segment "
                + id
                + " held is unknown; move the file away to go on without it");
      }
      LOG.atWarn()
          .addKeyValue("segment", id)
          .addKeyValue("cause", descriptorProblem)
          .log("discarding a segment whose creation did not finish");
      return null;
    }
    if (descriptor == null || !logs.contains(number)) {
      if (last == null) {
        return descriptor == null ? null : empty(descriptor);
      }
      String cause = descriptorProblem != null ? descriptorProblem : layout.log(id) + " is missing";
      LOG.atError()
          .addKeyValue("segment", id)
          .addKeyValue("cause", cause)
          .log("segment is damaged");
      return new Verdict(
          last.spec(),
          descriptor == null ? new byte[0] : descriptor.producerState(),
          last.end().offset(),
          last.end().position(),
          last.end().digest(),
          EMPTY_RANGE,
          List.of(new OffsetRange(last.spec().baseOffset(), last.end().offset())),
          new SparseIndex(),
          true,
          true);
    }
    SparseIndex known = last == null ? null : checkpointIndex(last);
    if (known != null) {
      try (OpenLog log = new OpenLog(layout.log(id))) {
        Verification verification = new Verification(descriptor, last, log, known);
        if (verification.matchesCheckpoint()) {
          return verification.run();
        }
      }
      LOG.atWarn()
          .addKeyValue("segment", id)
          .log("segment does not match the checkpoint; reading all of it");
    }
    try (OpenLog log = new OpenLog(layout.log(id))) {
      return new Verification(descriptor, last, log, new SparseIndex()).run();
    }
  }

  /// The checkpoint's index of the blocks before the last group, or null to read everything. A
  /// damaged journal may lack the segment's end, and a damaged segment needs every index entry.
  private @Nullable SparseIndex checkpointIndex(TailRecord last) {
    SegmentId id = last.spec().id();
    SparseIndex index = checkpoint.index(id.value());
    StoreMarks.Marks marked = oldMarks.bySegment().get(id);
    if (index == null
        || journal.isDamaged()
        || journal.isAmbiguous()
        || (marked != null && !marked.damaged().isEmpty())) {
      return null;
    }
    SparseIndex before =
        index.below(AlignedMemory.roundDown(last.from().position(), Disk.BLOCK_BYTES));
    return before.size() == 0 ? null : before;
  }

  /// The reason why records after a segment's last known one may have been acknowledged, or null if
  /// there is none.
  private @Nullable String causeOfDoubt(SegmentSpec spec) {
    if (wasMachineDown && spec.isSyncedLater()) {
      return "the machine or its volume went down with unsynced records";
    }
    if (journal.isDamaged() || (journal.hasGap() && spec.isSyncedLater())) {
      return "the tail journal is damaged";
    }
    return journal.isAmbiguous() ? "the last frame of the tail journal is torn or damaged" : null;
  }

  /// Logs and returns the in-doubt range that starts at `end`. The number of unsynced records is
  /// bounded, as is the number in one journal record. A write that bypasses the journal has no such
  /// bound, so the bound is added to the end of the records found in the file.
  ///
  /// @param known the highest offset for which the file or the journal has evidence
  private static OffsetRange inDoubtRange(SegmentSpec spec, long end, long known, String cause) {
    LOG.atWarn()
        .addKeyValue("segment", spec.id())
        .addKeyValue("offset", end)
        .log("{}; the end of the segment is in doubt", cause);
    return new OffsetRange(end, known + SegmentTail.UNSYNCED_RECORDS_MAX);
  }

  /// The verdict for a segment without a data file or a journal record. Its only journal records
  /// may have been in a lost frame.
  private Verdict empty(SegmentDescriptor descriptor) {
    SegmentSpec spec = descriptor.spec();
    String cause = causeOfDoubt(spec);
    return new Verdict(
        spec,
        descriptor.producerState(),
        spec.baseOffset(),
        0,
        ChainDigest.start(spec.id().value()),
        cause == null
            ? EMPTY_RANGE
            : inDoubtRange(spec, spec.baseOffset(), spec.baseOffset(), cause),
        List.of(),
        new SparseIndex(),
        false,
        false);
  }

  /// A data file, open for reading past the page cache.
  private final class OpenLog implements AutoCloseable {
    private final StorageFile file;
    private final MemorySegment window;
    private @Nullable ReadAhead readAhead;
    private final RetriedReads reads;

    OpenLog(Path path) throws StoreException {
      MemorySegment idle = windows.poll();
      this.window =
          idle != null ? idle : AlignedMemory.allocate(Arena.ofAuto(), SegmentScan.WINDOW_BYTES);
      this.file = disk.openBlocks(path, StorageIo.Mode.WRITE);
      this.reads = new RetriedReads(disk, file);
    }

    /// A source for reading [from, to) in order.
    ByteWindow.Source source(long from, long to) {
      RetriedReads.Attempt first = firstAttempt(from, to);
      return (position, target) -> reads.read(position, target, first);
    }

    /// Whether anything of the file could not be read.
    boolean hasUnreadable() {
      return reads.hasUnreadable();
    }

    private RetriedReads.Attempt firstAttempt(long from, long to) {
      if (to - from <= SegmentScan.WINDOW_BYTES) {
        return (position, target) -> disk.read(file, position, target);
      }
      ReadAhead taken = readAheads.poll();
      ReadAhead own = taken != null ? taken : new ReadAhead(disk);
      readAhead = own;
      return (position, target) -> own.read(file, position, target, to);
    }

    @Override
    public void close() {
      ReadAhead own = readAhead;
      if (own != null) {
        own.end();
        readAheads.add(own);
      }
      windows.add(window);
      disk.io().close(file);
    }
  }

  /// The verification of one segment against its last record.
  private final class Verification {
    private final SegmentDescriptor descriptor;
    private final SegmentSpec spec;
    private final @Nullable TailRecord last;
    private final OpenLog log;
    private final ByteWindow window;
    private final SegmentScan scan;
    private final long fileBytes;

    /// The index of the bytes that the checkpoint covers.
    private final SparseIndex known;

    private final List<OffsetRange> damaged = new ArrayList<>();
    private OffsetRange inDoubt = EMPTY_RANGE;
    private boolean isChainIntact = true;

    Verification(
        SegmentDescriptor descriptor, @Nullable TailRecord last, OpenLog log, SparseIndex known)
        throws IOException {
      this.known = known;
      this.log = log;
      this.descriptor = descriptor;
      this.spec = descriptor.spec();
      this.last = last;
      this.fileBytes = Files.size(log.file.path());
      long from =
          known.size() == 0
              ? 0
              : AlignedMemory.roundDown(lastCheckpointEntry().position(), Disk.BLOCK_BYTES);
      long to = Math.max(from, readLimit());
      this.window =
          new ByteWindow(
              log.source(from, to), log.window.asSlice(0, windowBytes(to - from)), List.of());
      this.scan =
          new SegmentScan(
              window, last == null ? 0 : last.end().position(), spec, indexIntervalBytes);
    }

    /// The position up to which the file is read.
    private long readLimit() {
      TailRecord record = last;
      boolean isOpenEnded = journal.isDamaged() || journal.isAmbiguous();
      return record == null || isOpenEnded
          ? fileBytes
          : Math.min(fileBytes, record.end().position());
    }

    /// The size of the scan window. It is no larger than needed, because there may be thousands of
    /// small segments.
    private static int windowBytes(long wantedBytes) {
      return Math.clamp(
          AlignedMemory.roundUp(wantedBytes, Disk.BLOCK_BYTES),
          Disk.BLOCK_BYTES,
          SegmentScan.WINDOW_BYTES);
    }

    Verdict run() throws IOException, StoreException {
      long end = spec.baseOffset();
      long position = 0;
      long digest = scan.digest();
      if (last != null) {
        scanEarlierGroups(last);
        scanLastGroup(last);
        boolean isTruncated = inDoubt.to() > inDoubt.from();
        end = isTruncated ? inDoubt.from() : last.end().offset();
        position = isTruncated ? scan.position() : last.end().position();
        digest = isTruncated ? scan.digest() : last.end().digest();
      }
      if (journal.isDamaged() || journal.isAmbiguous()) {
        // Batches beyond the last journal record may have been acknowledged by a commit group whose
        // frame is lost.
        if (inDoubt.to() == inDoubt.from()) {
          SegmentScan beyond = scanBeyond(position, end, digest);
          if (beyond.offset() > end && journal.isDamaged()) {
            damaged.add(new OffsetRange(end, beyond.offset()));
            end = beyond.offset();
            position = beyond.position();
            digest = beyond.digest();
          } else if (beyond.offset() > end) {
            inDoubt = new OffsetRange(end, beyond.offset());
          }
        }
      }
      String cause = causeOfDoubt(spec);
      if (cause != null) {
        long known =
            Math.max(Math.max(end, inDoubt.to()), last == null ? end : last.end().offset());
        inDoubt = inDoubtRange(spec, end, known, cause);
      }
      return new Verdict(
          spec,
          descriptor.producerState(),
          end,
          position,
          digest,
          inDoubt,
          damaged,
          scan.index(),
          last != null || end > spec.baseOffset(),
          false);
    }

    private SparseIndex.Entry lastCheckpointEntry() {
      return known.get(known.size() - 1);
    }

    /// Verifies the bytes between the checkpoint and the last recorded group. The digest at their
    /// end depends on every earlier batch, so a mismatch invalidates the checkpoint.
    boolean matchesCheckpoint() throws IOException, StoreException {
      TailRecord record = last;
      if (record == null) {
        return false;
      }
      scan.resume(known, lastCheckpointEntry());
      scan.limit(record.from().position());
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        // Advances the scan over the valid batches.
      }
      return scan.position() == record.from().position()
          && scan.offset() == record.from().offset()
          && scan.digest() == record.from().digest();
    }

    private boolean mayHaveLostUnsynced() {
      return wasMachineDown && spec.isSyncedLater();
    }

    /// Scans everything before the last recorded group. An invalid batch there is damage.
    private void scanEarlierGroups(TailRecord record) throws IOException, StoreException {
      scan.limit(record.from().position());
      while (!scan.isAtLimit()) {
        SegmentScan.Finding finding = scan.next();
        if (finding != SegmentScan.Finding.VALID) {
          addDamage(
              finding, record.from().offset(), record.from().position(), record.from().digest());
        }
      }
      boolean matchesRecord =
          scan.offset() == record.from().offset()
              && scan.position() == record.from().position()
              && (!isChainIntact || scan.digest() == record.from().digest());
      if (!matchesRecord) {
        // The batches are well formed, but they are not the ones that were written.
        LOG.atError()
            .addKeyValue("segment", spec.id())
            .log("digest mismatch; the file holds stale bytes");
        damaged.clear();
        damaged.add(new OffsetRange(spec.baseOffset(), record.from().offset()));
      }
      scan.jump(record.from().position(), record.from().offset(), record.from().digest());
    }

    /// Scans the last recorded group: the bytes that the last journal record does not show as
    /// synced in the data file.
    private void scanLastGroup(TailRecord record) throws IOException, StoreException {
      boolean mayBeInDoubt = mayBeIncomplete(record);
      scan.limit(record.end().position());
      while (!scan.isAtLimit()) {
        SegmentScan.Finding finding = scan.next();
        if (finding == SegmentScan.Finding.VALID) {
          continue;
        }
        // Unreadable bytes may have been complete and acknowledged, so they are damage.
        if (mayBeInDoubt && !log.hasUnreadable()) {
          inDoubt = new OffsetRange(scan.offset(), record.end().offset());
          LOG.atWarn()
              .addKeyValue("segment", spec.id())
              .addKeyValue("offset", scan.offset())
              .addKeyValue("cause", finding)
              .log("the last commit group is incomplete; its records are in doubt");
          return;
        }
        addDamage(finding, record.end().offset(), record.end().position(), record.end().digest());
      }
      boolean isIntact =
          scan.offset() == record.end().offset() && scan.digest() == record.end().digest();
      if (!isIntact && (damaged.isEmpty() || damaged.getLast().to() <= record.from().offset())) {
        LOG.atError()
            .addKeyValue("segment", spec.id())
            .log("digest mismatch in the last commit group; the file holds stale bytes");
        if (mayBeInDoubt) {
          inDoubt = new OffsetRange(record.from().offset(), record.end().offset());
          scan.jump(record.from().position(), record.from().offset(), record.from().digest());
        } else {
          damaged.add(new OffsetRange(record.from().offset(), record.end().offset()));
        }
      }
    }

    /// Whether a crash, and not damage, can explain invalid bytes after the record's `from`.
    private boolean mayBeIncomplete(TailRecord record) {
      return switch (record.kind()) {
        case SYNCED -> false;
        case JOURNALED -> spec.isSyncedLater() && (wasMachineDown || wasInDoubt(record));
        // Only the last group of the whole journal can be torn.
        case WRITTEN, APPENDED ->
            (record.group() == journal.lastGroup() && !journal.isAmbiguous())
                || mayHaveLostUnsynced()
                || wasInDoubt(record);
      };
    }

    /// Whether an earlier recovery found this commit group torn. The next journal frame was then
    /// written after that recovery, and does not prove that the group was synced. A mark is cleared
    /// as soon as its range is rewritten and durable.
    private boolean wasInDoubt(TailRecord record) {
      StoreMarks.Marks known = oldMarks.bySegment().get(spec.id());
      if (known == null || known.inDoubt().isEmpty()) {
        return false;
      }
      OffsetRange doubt = known.inDoubt();
      // A lost journal frame extends the in-doubt range past the torn group.
      boolean mayExtend =
          spec.isSyncedLater()
              || (record.group() == journal.lastGroup() && doubt.from() < record.end().offset());
      return doubt.from() >= record.from().offset()
          && (mayExtend
              ? doubt.to() >= record.end().offset()
              : doubt.to() == record.end().offset());
    }

    private void addDamage(SegmentScan.Finding finding, long end, long position, long digest)
        throws IOException, StoreException {
      long from = scan.offset();
      long at = scan.position();
      isChainIntact = false;
      if (!scan.skipDamage(end - 1)) {
        scan.jump(position, end, digest);
      }
      damaged.add(new OffsetRange(from, scan.offset()));
      LOG.atError()
          .addKeyValue("segment", spec.id())
          .addKeyValue("offset", from)
          .addKeyValue("position", at)
          .addKeyValue("cause", finding)
          .log("damaged up to offset {}", scan.offset());
    }

    private SegmentScan scanBeyond(long position, long end, long digest)
        throws IOException, StoreException {
      scan.limit(fileBytes);
      scan.jump(position, end, digest);
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        // Advances the scan over the valid batches.
      }
      return scan;
    }
  }
}
