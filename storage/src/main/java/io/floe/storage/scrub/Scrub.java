package io.floe.storage.scrub;

import io.floe.storage.OffsetRange;
import io.floe.storage.ScrubResult;
import io.floe.storage.StoreException;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One look at every byte of a sealed segment.
///
/// Each batch is verified as in recovery. In addition the running digest is compared at every entry
/// of the footer's index: so bytes that are well formed but are not those that were written are
/// found, and found between two entries. Damage ends at the next valid batch, at the latest at the
/// next entry. A block that the disk cannot read counts as damaged bytes.
///
/// Changes nothing. Thread-safety: none; the caller pins the segment.
final class Scrub {
  private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
  private static final long PAUSE_NANOS_MAX = 100_000_000;

  private final StoredSegment segment;
  private final Path footerPath;
  private final Disk disk;
  private final long bytesPerSecond;
  private final BooleanSupplier isCancelled;
  private final long startNanos = System.nanoTime();
  private long readBytes;
  private @Nullable String problem;

  Scrub(
      StoredSegment segment,
      StoreLayout layout,
      Disk disk,
      long bytesPerSecond,
      BooleanSupplier isCancelled) {
    this.segment = segment;
    this.footerPath = layout.footer(segment.id);
    this.disk = disk;
    this.bytesPerSecond = bytesPerSecond;
    this.isCancelled = isCancelled;
  }

  ScrubResult run() throws StoreException, IOException {
    SegmentFooter footer;
    try {
      footer = SegmentFooter.decode(ChecksummedFile.readWithRetries(footerPath), footerPath);
    } catch (NoSuchFileException e) {
      return withoutFooter("footer is missing");
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      return withoutFooter(String.valueOf(e.getMessage()));
    }
    if (!Files.exists(segment.path)) {
      problem = segment.path + " is missing";
      return damaged(
          footer, List.of(new OffsetRange(footer.spec().baseOffset(), footer.endOffset())));
    }
    StorageFile file = disk.openBlocks(segment.path, StorageIo.Mode.READ);
    try {
      List<OffsetRange> found = new Pass(footer, file).run();
      // The next segment starts without debt, so a small one would otherwise cost no time.
      pace();
      return found.isEmpty()
          ? new ScrubResult.Healthy(
              segment.id, footer.endOffset(), footer.digest(), footer.sizeBytes(), file.isDirect())
          : damaged(footer, found);
    } finally {
      disk.io().close(file);
    }
  }

  private ScrubResult withoutFooter(String cause) throws IOException {
    long sizeBytes = Files.exists(segment.path) ? Files.size(segment.path) : 0;
    return new ScrubResult.Damaged(segment.id, List.of(), sizeBytes, cause);
  }

  private ScrubResult damaged(SegmentFooter footer, List<OffsetRange> ranges) {
    return new ScrubResult.Damaged(segment.id, ranges, footer.sizeBytes(), String.valueOf(problem));
  }

  private final class Pass {
    private final SegmentFooter footer;
    private final SegmentScan scan;
    private final List<OffsetRange> damaged = new ArrayList<>();

    /// The next entry of the index, and the offset of the last one that was passed.
    private int next;

    private long passedOffset;
    private boolean isDigestKnown = true;

    Pass(SegmentFooter footer, StorageFile file) {
      this.footer = footer;
      this.passedOffset = footer.spec().baseOffset();
      this.scan =
          new SegmentScan(
              new ByteWindow(
                  (position, target) -> read(file, position, target),
                  SegmentScan.WINDOW_BYTES,
                  List.of()),
              footer.sizeBytes(),
              footer.spec(),
              Integer.MAX_VALUE);
    }

    List<OffsetRange> run() throws StoreException, IOException {
      while (!scan.isAtLimit()) {
        if (next < footer.index().size()
            && footer.index().get(next).position() <= scan.position()) {
          passEntry(footer.index().get(next));
          next++;
        }
        if (!scan.isAtLimit()) {
          SegmentScan.Finding finding = scan.next();
          if (finding != SegmentScan.Finding.VALID) {
            passDamage(finding);
          }
        }
      }
      boolean isWhole =
          scan.offset() == footer.endOffset() && isRight(scan.digest(), footer.digest());
      if (!isWhole) {
        add(passedOffset, footer.endOffset(), "digest differs from the footer's: stale bytes");
      }
      return damaged;
    }

    /// The scan stands at an entry, or a batch reached over it.
    private void passEntry(SparseIndex.Entry entry) {
      boolean agrees =
          scan.position() == entry.position()
              && scan.offset() == entry.offset()
              && isRight(scan.digest(), entry.digest());
      if (!agrees) {
        add(passedOffset, entry.offset(), "digest differs from the index: stale bytes");
      }
      scan.jump(entry.position(), entry.offset(), entry.digest());
      isDigestKnown = true;
      passedOffset = entry.offset();
    }

    /// Behind damage a digest that differs says nothing: the index may have been made by a
    /// recovery, which could not know the digest of what it passed over.
    private boolean isRight(long digest, long wanted) {
      return !isDigestKnown || !damaged.isEmpty() || digest == wanted;
    }

    private void passDamage(SegmentScan.Finding finding) throws StoreException, IOException {
      long from = scan.offset();
      long at = scan.position();
      boolean hasEntry = next < footer.index().size();
      SparseIndex.Entry entry = hasEntry ? footer.index().get(next) : null;
      long limit = entry == null ? footer.sizeBytes() : entry.position();
      long end = entry == null ? footer.endOffset() : entry.offset();
      scan.limit(limit);
      if (!scan.skipDamage(end - 1)) {
        scan.jump(limit, end, 0);
      }
      scan.limit(footer.sizeBytes());
      isDigestKnown = false;
      add(from, scan.offset(), finding + " at position " + at);
    }

    private void add(long from, long to, String what) {
      LOG.atError()
          .addKeyValue("segment", segment.id)
          .addKeyValue("offset", from)
          .addKeyValue("cause", what)
          .log("scrub: damaged up to offset {}", to);
      String known = problem;
      String text = "offsets [" + from + ", " + to + "): " + what;
      problem = known == null ? text : known + "; " + text;
      damaged.add(new OffsetRange(from, to));
    }
  }

  private long read(StorageFile file, long position, MemorySegment target) throws StoreException {
    pace();
    long done;
    try {
      done = disk.read(file, position, target);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.IO) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("scrub hit a read error; reading block by block");
      // What cannot be read is zeros, which are no batch.
      done = disk.readAround(file, position, target);
    }
    readBytes += done;
    return done;
  }

  private void pace() throws StoreException {
    while (true) {
      if (isCancelled.getAsBoolean()) {
        throw new StoreException(StoreException.Category.FAILED, "the store is closed");
      }
      long dueNanos = (long) (readBytes * 1e9 / bytesPerSecond);
      long left = dueNanos - (System.nanoTime() - startNanos);
      if (left <= 0) {
        return;
      }
      LockSupport.parkNanos(Math.min(left, PAUSE_NANOS_MAX));
    }
  }
}
