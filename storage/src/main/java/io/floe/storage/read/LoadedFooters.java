package io.floe.storage.read;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.format.BareDataFile;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the footers of sealed segments, and limits how many of their indexes stay in memory.
///
/// Thread-safety: any thread.
final class LoadedFooters {
  private static final Logger LOG = LoggerFactory.getLogger(LoadedFooters.class);

  /// Footers kept in memory: at 16 KiB per entry and 64 MiB per segment, 128 KiB each.
  private static final int FOOTERS_MAX = 256;

  private final StoreLayout layout;
  private final int indexIntervalBytes;
  private final Map<SegmentId, StoredSegment> loaded = new LinkedHashMap<>(16, 0.75f, true);

  LoadedFooters(StoreLayout layout, int indexIntervalBytes) {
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
    synchronized (loaded) {
      loaded.put(segment.id, segment);
      if (loaded.size() > FOOTERS_MAX) {
        var eldest = loaded.values().iterator();
        eldest.next().unload();
        eldest.remove();
      }
    }
    return new StoredSegment.View(
        footer.spec().baseOffset(),
        footer.endOffset(),
        footer.sizeBytes(),
        footer.index(),
        view.damaged());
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
