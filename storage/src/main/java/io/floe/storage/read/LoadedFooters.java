package io.floe.storage.read;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.format.BareDataFile;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the footers of sealed segments, and limits how many of their indexes stay in memory.
///
/// Thread-safety: any thread.
final class LoadedFooters {
  private static final Logger LOG = LoggerFactory.getLogger(LoadedFooters.class);

  /// A footer takes 128 KiB for a segment of 64 MiB, so each GiB of heap serves 32 GiB of segments.
  private static final long BUDGET_BYTES = Runtime.getRuntime().maxMemory() / 16;

  /// Covers the objects around the entries.
  private static final int OVERHEAD_BYTES = 512;

  private record Loaded(StoredSegment segment, long sizeBytes) {}

  private final StoreLayout layout;
  private final int indexIntervalBytes;
  private final long budgetBytes;
  private final Map<SegmentId, Loaded> loaded = new LinkedHashMap<>();
  private long loadedBytes;

  LoadedFooters(StoreLayout layout, int indexIntervalBytes) {
    this(layout, indexIntervalBytes, BUDGET_BYTES);
  }

  LoadedFooters(StoreLayout layout, int indexIntervalBytes, long budgetBytes) {
    this.budgetBytes = budgetBytes;
    this.layout = layout;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  /// Returns the segment's view. A sealed segment first gets its index from its footer.
  StoredSegment.View load(StoredSegment segment) throws IOException, StoreException {
    StoredSegment.View view = segment.view();
    if (view.index() != null || !segment.isSealed()) {
      return view;
    }
    SegmentFooter footer = read(segment);
    segment.show(
        footer.spec().baseOffset(), footer.endOffset(), footer.sizeBytes(), footer.index());
    admit(
        new Loaded(
            segment, OVERHEAD_BYTES + (long) footer.index().size() * SparseIndex.ENTRY_BYTES));
    return new StoredSegment.View(
        footer.spec().baseOffset(),
        footer.endOffset(),
        footer.sizeBytes(),
        footer.index(),
        view.damaged());
  }

  /// Unloads the footers that were loaded first, but never the new one.
  private synchronized void admit(Loaded footer) {
    Loaded before = loaded.remove(footer.segment.id);
    loaded.put(footer.segment.id, footer);
    loadedBytes += footer.sizeBytes - (before == null ? 0 : before.sizeBytes);
    for (Iterator<Loaded> eldest = loaded.values().iterator();
        loadedBytes > budgetBytes && loaded.size() > 1; ) {
      Loaded evicted = eldest.next();
      evicted.segment.unload();
      loadedBytes -= evicted.sizeBytes;
      eldest.remove();
    }
  }

  /// The footer of a sealed segment, made again from its data when it is missing or wrong.
  SegmentFooter read(StoredSegment segment) throws IOException, StoreException {
    try {
      SegmentFooter footer =
          SegmentFooter.decode(
              ChecksummedFile.read(layout.footer(segment.id)), layout.footer(segment.id));
      if (Files.size(segment.path) >= footer.sizeBytes()) {
        return footer;
      }
      throw new StoreException(
          StoreException.Category.DAMAGED,
          segment.path
              + " has "
              + Files.size(segment.path)
              + " bytes, its footer says "
              + footer.sizeBytes());
    } catch (StoreException e) {
      e.throwIfUnsupported();
      return rebuilt(segment, String.valueOf(e.getMessage()));
    } catch (NoSuchFileException e) {
      return rebuilt(segment, e.getMessage() + " is missing");
    }
  }

  private SegmentFooter rebuilt(StoredSegment segment, String cause)
      throws IOException, StoreException {
    LOG.atWarn()
        .addKeyValue("segment", segment.id)
        .addKeyValue("cause", cause)
        .log("footer is unusable; rebuilt the index from the data");
    return BareDataFile.rebuildFooter(segment.id, segment.path, indexIntervalBytes);
  }
}
