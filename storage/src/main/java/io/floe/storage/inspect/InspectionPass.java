package io.floe.storage.inspect;

import io.floe.model.batch.BatchHeader;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.format.TailRecord;
import io.floe.storage.inspect.SegmentInspection.Batch;
import io.floe.storage.inspect.SegmentInspection.BatchListener;
import io.floe.storage.inspect.SegmentInspection.Damage;
import io.floe.storage.inspect.SegmentInspection.EndSource;
import io.floe.storage.inspect.SegmentInspection.Identity;
import io.floe.storage.inspect.SegmentInspection.Report;
import io.floe.storage.io.AlignedMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One pass of a [SegmentInspection] over a data file. It compares the batches with the footer or
/// the tail journal.
///
/// Thread-safety: none.
final class InspectionPass {
  private static final int INDEX_INTERVAL_BYTES = 16 << 10;

  private final Path log;
  private final BatchListener listener;
  private final List<Damage> damages = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final @Nullable SegmentFooter footer;
  private final @Nullable SegmentSpec spec;
  private final @Nullable TailRecord last;
  private final List<ByteWindow.Overlay> images = new ArrayList<>();
  private long batches;
  private int epoch = Integer.MIN_VALUE;
  private long tailBytes;

  InspectionPass(Path log, StoreJournals journals, BatchListener listener) throws IOException {
    this.log = log;
    this.listener = listener;
    this.footer = footer();
    SegmentSpec described = footer != null ? footer.spec() : descriptor();
    StoreJournals.Store store = journals.storeOf(log);
    JournalContents journal = store == null ? null : store.journal();
    TailRecord newest = null;
    if (footer == null && store != null) {
      if (journal == null) {
        problems.add(String.valueOf(store.problem()));
      } else {
        newest = newest(journal);
      }
    }
    this.last = newest;
    this.spec = described == null && newest != null ? newest.spec() : described;
  }

  private @Nullable TailRecord newest(JournalContents contents) {
    long number = StoreLayout.number(DataFileSearch.name(log), StoreLayout.LOG).orElse(-1);
    TailJournalReader journal = contents.records();
    images.addAll(contents.images().getOrDefault(number, List.of()));
    if (journal.isDamaged()) {
      problems.add("the tail journal is damaged: more may have been acknowledged");
    } else if (journal.isAmbiguous()) {
      notes.add("the tail journal's last group is torn: more may have been acknowledged");
    }
    return journal.last(number);
  }

  private Path beside(String suffix) {
    String name = DataFileSearch.name(log);
    return log.resolveSibling(
        name.endsWith(StoreLayout.LOG)
            ? name.substring(0, name.length() - StoreLayout.LOG.length()) + suffix
            : name + suffix);
  }

  private @Nullable SegmentFooter footer() throws IOException {
    Path path = beside(StoreLayout.FOOTER);
    if (!Files.exists(path)) {
      return null;
    }
    try {
      return SegmentFooter.decode(ChecksummedFile.read(path), path.getFileName());
    } catch (StoreException e) {
      problems.add("footer: " + e.getMessage());
      return null;
    }
  }

  private @Nullable SegmentSpec descriptor() throws IOException {
    Path path = beside(StoreLayout.OPEN);
    if (!Files.exists(path)) {
      return null;
    }
    try {
      return SegmentDescriptor.decode(ChecksummedFile.read(path), path.getFileName()).spec();
    } catch (StoreException e) {
      problems.add("descriptor: " + e.getMessage());
      return null;
    }
  }

  Report run() throws IOException, StoreException {
    SegmentSpec known = spec;
    long baseOffset = known == null ? 0 : known.baseOffset();
    long end = knownEnd();
    long size = knownSize();
    if (Files.exists(log)) {
      try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
        return scan(ByteWindow.Source.of(channel), channel.size());
      }
    }
    if (!images.isEmpty() && images.getFirst().position() == 0) {
      return scan((_, _) -> 0, 0);
    }
    if (size > 0) {
      problems.add("the data file is missing");
      damages.add(new Damage(0, size, baseOffset, end, "truncated"));
    } else {
      notes.add("no data was written yet");
    }
    return report(baseOffset, baseOffset, 0);
  }

  private Report scan(ByteWindow.Source file, long fileBytes) throws IOException, StoreException {
    SegmentSpec known = spec;
    long baseOffset = known == null ? 0 : known.baseOffset();
    long size = knownSize();
    ByteWindow window = new ByteWindow(file, windowBytes(Math.max(size, fileBytes)), images);
    if (known == null && window.has(0, BatchHeader.SIZE_BYTES)) {
      baseOffset = BatchHeader.baseOffset(window.bytes(), 0);
    }
    long neededBytes = images.isEmpty() ? size : images.getFirst().position();
    if (neededBytes > fileBytes) {
      problems.add("the file has " + fileBytes + " bytes and should have " + size);
    }
    long limit = size < 0 ? fileBytes : size;
    SegmentScan scan =
        known == null
            ? SegmentScan.foreign(window, limit, INDEX_INTERVAL_BYTES)
            : new SegmentScan(window, limit, known, INDEX_INTERVAL_BYTES);
    scanAll(scan, window, knownEnd(), limit, size < 0);
    if (size >= 0) {
      tailBytes = Math.max(0, fileBytes - size);
      compare(scan);
    }
    if (window.isOverlaid()) {
      notes.add("the tail journal holds the last bytes, and the next start writes them");
    }
    return report(baseOffset, batches == 0 ? baseOffset : scan.offset(), scan.position());
  }

  /// A window is freed only by a garbage collection, and a store may have very many small files.
  private static int windowBytes(long sizeBytes) {
    int block = AlignedMemory.ALIGNMENT_BYTES;
    return Math.clamp(AlignedMemory.roundUp(sizeBytes, block), block, SegmentScan.WINDOW_BYTES);
  }

  private Report report(long baseOffset, long scannedEnd, long scannedBytes) {
    SegmentSpec known = spec;
    EndSource source =
        footer != null ? EndSource.FOOTER : last != null ? EndSource.JOURNAL : EndSource.BATCHES;
    boolean isKnown = source != EndSource.BATCHES;
    return new Report(
        log,
        known == null
            ? null
            : new Identity(known.id(), known.partition(), known.epoch(), known.isRewritten()),
        batches,
        baseOffset,
        isKnown ? knownEnd() : scannedEnd,
        isKnown ? knownSize() : scannedBytes,
        source,
        problems,
        notes,
        damages,
        tailBytes);
  }

  private long knownEnd() {
    return footer != null ? footer.endOffset() : last != null ? last.end().offset() : -1;
  }

  private long knownSize() {
    return footer != null ? footer.sizeBytes() : last != null ? last.end().position() : -1;
  }

  private void scanAll(
      SegmentScan scan, ByteWindow window, long end, long limit, boolean isEndUnknown)
      throws IOException, StoreException {
    while (!scan.isAtLimit()) {
      long position = scan.position();
      long offset = scan.offset();
      SegmentScan.Finding finding = scan.next();
      if (finding == SegmentScan.Finding.VALID) {
        found(window, position, offset);
        continue;
      }
      String kind = finding.name().toLowerCase(Locale.ROOT);
      if (scan.skipDamage(end < 0 ? Long.MAX_VALUE - 1 : end - 1)) {
        damages.add(new Damage(position, scan.position(), offset, scan.offset(), kind));
        continue;
      }
      boolean isTail = isEndUnknown && (spec != null || isBlank(window, position, limit));
      if (isTail) {
        tailBytes = limit - position;
      } else {
        damages.add(new Damage(position, limit, offset, end, kind));
      }
      return;
    }
  }

  private void found(ByteWindow window, long position, long expectedOffset) {
    ByteBuffer bytes = window.bytes();
    int at = window.at(position);
    Batch batch =
        new Batch(
            position,
            BatchHeader.sizeBytes(bytes, at),
            BatchHeader.baseOffset(bytes, at),
            BatchHeader.lastOffsetDelta(bytes, at) + 1,
            BatchHeader.recordCount(bytes, at),
            BatchHeader.epoch(bytes, at),
            BatchHeader.baseTimestamp(bytes, at),
            BatchHeader.maxTimestamp(bytes, at),
            BatchHeader.attributes(bytes, at),
            BatchHeader.producerId(bytes, at),
            BatchHeader.producerEpoch(bytes, at),
            BatchHeader.baseSequence(bytes, at));
    if (batches > 0 && batch.baseOffset() != expectedOffset) {
      notes.add(
          "offsets "
              + expectedOffset
              + " to "
              + (batch.baseOffset() - 1)
              + " are left out, as after compaction");
    }
    if (batches > 0 && batch.epoch() < epoch) {
      problems.add(
          "the epoch falls from "
              + epoch
              + " to "
              + batch.epoch()
              + " at position "
              + position
              + ", offset "
              + batch.baseOffset());
    }
    epoch = batch.epoch();
    batches++;
    listener.onBatch(batch, bytes.slice(at, batch.sizeBytes()));
  }

  private static boolean isBlank(ByteWindow window, long from, long limit)
      throws IOException, StoreException {
    for (long at = from; at < limit; at++) {
      if (!window.has(at, 1) || window.bytes().get(window.at(at)) != 0) {
        return false;
      }
    }
    return true;
  }

  private void compare(SegmentScan scan) {
    if (!damages.isEmpty()) {
      return;
    }
    String source = footer != null ? "footer" : "tail journal";
    if (scan.offset() != knownEnd()) {
      problems.add(
          "batches end at offset " + scan.offset() + ", the " + source + " says " + knownEnd());
    }
    long digest = footer != null ? footer.digest() : last != null ? last.end().digest() : 0;
    if (scan.digest() != digest) {
      problems.add(
          "chain digest differs from the " + source + "'s: not the batches that were written");
    }
  }
}
