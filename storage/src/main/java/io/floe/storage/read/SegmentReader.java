package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The read side: finds batches by the sparse index and a short walk over headers, hands out slices
/// from memory or from the file.
///
/// Thread-safety: any thread.
public final class SegmentReader implements SegmentReads {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentReader.class);

  /// Footers kept in memory: at 16 KiB per entry and 64 MiB per segment, 128 KiB each.
  private static final int FOOTERS_MAX = 256;

  private final StoreLayout layout;
  private final Function<SegmentId, @Nullable StoredSegment> segments;
  private final KnownDigests knownDigests;
  private final int channelsMax;
  private final int indexIntervalBytes;
  private final Map<SegmentId, StoredSegment> loaded = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<SegmentId, StoredSegment> withChannel = new LinkedHashMap<>(16, 0.75f, true);

  public SegmentReader(
      StoreLayout layout,
      Function<SegmentId, @Nullable StoredSegment> segments,
      KnownDigests knownDigests,
      int channelsMax,
      int indexIntervalBytes) {
    this.layout = layout;
    this.segments = segments;
    this.knownDigests = knownDigests;
    this.channelsMax = channelsMax;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  /// Something done with a pinned segment.
  @FunctionalInterface
  private interface Use<T extends @Nullable Object> {
    T with(StoredSegment segment, StoredSegment.View view, SparseIndex index)
        throws IOException, StoreException;
  }

  private <T extends @Nullable Object> T use(SegmentId id, Use<T> use) throws StoreException {
    StoredSegment segment = segments.apply(id);
    while (segment != null && !segment.pin()) {
      // Perhaps a copy has just taken its place.
      StoredSegment now = segments.apply(id);
      segment = now == segment ? null : now;
    }
    if (segment == null) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is not in the store " + layout.directory());
    }
    try {
      StoredSegment.View view = load(segment);
      SparseIndex index = view.index();
      return use.with(segment, view, index == null ? new SparseIndex() : index);
    } catch (IOException e) {
      throw new StoreException(
          FileNames.isDiskError(e)
              ? StoreException.Category.UNREADABLE
              : StoreException.Category.IO,
          "read of " + segment.path + " failed: " + e.getMessage(),
          e);
    } finally {
      segment.unpin();
      trimChannels(segment);
    }
  }

  private void trimChannels(StoredSegment segment) {
    synchronized (withChannel) {
      if (segment.hasChannel()) {
        withChannel.put(segment.id, segment);
      }
      closeIdleAbove(channelsMax);
    }
  }

  /// Whether a slice may hold this segment's file open. One fetch can read more partitions than the
  /// process has descriptors.
  private boolean mayKeepOpen(StoredSegment segment) {
    synchronized (withChannel) {
      if (withChannel.containsKey(segment.id)) {
        return true;
      }
      closeIdleAbove(channelsMax - 1);
      return withChannel.size() < channelsMax;
    }
  }

  private void closeIdleAbove(int channels) {
    var eldest = withChannel.values().iterator();
    while (withChannel.size() > channels && eldest.hasNext()) {
      if (eldest.next().closeIfIdle()) {
        eldest.remove();
      }
    }
  }

  /// Closes every file that nobody reads.
  public void close() {
    synchronized (withChannel) {
      withChannel.values().removeIf(StoredSegment::closeIfIdle);
    }
  }

  /// The footer of a sealed segment, made again from its data when it is missing or wrong.
  private StoredSegment.View load(StoredSegment segment) throws IOException, StoreException {
    StoredSegment.View view = segment.view();
    if (view.index() != null || !segment.isSealed()) {
      return view;
    }
    SegmentFooter footer = footer(segment);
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

  private SegmentFooter footer(StoredSegment segment) throws IOException, StoreException {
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
    return SegmentInspection.rebuild(segment.id, segment.path, indexIntervalBytes);
  }

  @Override
  public LogSlice read(SegmentId id, long offset, long endOffset, int maxBytes)
      throws StoreException {
    return use(
        id,
        (segment, view, index) -> {
          try {
            LogSlice slice = read(segment, view, index, offset, endOffset, maxBytes);
            if (slice instanceof FileSlice ofFile && !mayKeepOpen(segment)) {
              ofFile.detach();
            }
            return slice;
          } catch (StoreException e) {
            throw withResumeOffset(e, view, index, offset);
          }
        });
  }

  /// Damage that was met on the way, not marked: the index knows the next place that is a batch.
  static StoreException withResumeOffset(
      StoreException e, StoredSegment.View view, SparseIndex index, long offset) {
    if (e.category() != StoreException.Category.DAMAGED || e.readableFrom().isPresent()) {
      return e;
    }
    return e.readableFrom(Math.min(index.nextOffset(offset), view.endOffset()));
  }

  static LogSlice read(
      StoredSegment segment,
      StoredSegment.View view,
      SparseIndex index,
      long offset,
      long endOffset,
      int maxBytes)
      throws IOException, StoreException {
    long end = readableTo(segment, view, offset, endOffset);
    if (offset >= end) {
      return new MemorySlice(List.of(), 0, 0, offset);
    }
    HeaderWalk walk = walkFrom(segment, view, index, offset);
    long start = walk.position();
    long startOffset = walk.offset();
    long limit = Math.min(view.endPosition(), start + Math.max(0, maxBytes));
    if (end == view.endOffset() && limit == view.endPosition()) {
      return slice(segment, start, startOffset, view.endPosition(), end);
    }
    walk.step();
    SparseIndex.Entry near = index.floorByPosition(limit);
    if (near.offset() > end) {
      near = index.floorByOffset(end);
    }
    if (near.position() > walk.position()) {
      walk = new HeaderWalk(segment, near, view.endPosition());
    }
    walkTo(walk, end, limit);
    return slice(segment, start, startOffset, walk.position(), walk.offset());
  }

  /// How far can be read from an offset: to the end, or to the next damage.
  private static long readableTo(
      StoredSegment segment, StoredSegment.View view, long offset, long endOffset)
      throws StoreException {
    if (offset < view.baseOffset()) {
      throw new IllegalArgumentException(
          "offset is " + offset + ", segment " + segment.id + " begins at " + view.baseOffset());
    }
    long end = Math.min(endOffset, view.endOffset());
    for (OffsetRange range : view.damaged()) {
      if (offset < end && range.contains(offset)) {
        throw damaged(segment, range);
      }
      if (range.from() > offset) {
        end = Math.min(end, range.from());
      }
    }
    return end;
  }

  /// Stands at the batch that holds an offset, which it has looked at.
  private static HeaderWalk walkFrom(
      StoredSegment segment, StoredSegment.View view, SparseIndex index, long offset)
      throws IOException, StoreException {
    HeaderWalk walk = new HeaderWalk(segment, index.floorByOffset(offset), view.endPosition());
    while (walk.peek() && walk.nextOffset() <= offset) {
      walk.step();
    }
    return walk;
  }

  @Override
  public long visitHeaders(SegmentId id, long offset, long endOffset, HeaderVisitor visitor)
      throws StoreException {
    return use(
        id,
        (segment, view, index) -> {
          long end = readableTo(segment, view, offset, endOffset);
          if (offset >= end) {
            return offset;
          }
          try {
            HeaderWalk walk = walkFrom(segment, view, index, offset);
            visitor.batch(walk.headerOrMarker());
            walk.step();
            visitTo(walk, end, visitor);
            return walk.offset();
          } catch (StoreException e) {
            throw withResumeOffset(e, view, index, offset);
          }
        });
  }

  private static void visitTo(HeaderWalk walk, long end, HeaderVisitor visitor)
      throws IOException, StoreException {
    try {
      while (walk.offset() < end && walk.peek() && walk.nextOffset() <= end) {
        visitor.batch(walk.headerOrMarker());
        walk.step();
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      // What lies before is good; the visit that begins here will tell.
    }
  }

  private static void walkTo(HeaderWalk walk, long end, long limit)
      throws IOException, StoreException {
    try {
      while (walk.offset() < end
          && walk.peek()
          && walk.nextOffset() <= end
          && walk.position() + walk.sizeBytes() <= limit) {
        walk.step();
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      // What lies before is good; the read that begins here will tell.
      LOG.atWarn().addKeyValue("offset", walk.offset()).log("read ends early: {}", e.getMessage());
    }
  }

  static StoreException damaged(StoredSegment segment, OffsetRange range) {
    return new StoreException(
            StoreException.Category.DAMAGED,
            "offsets ["
                + range.from()
                + ", "
                + range.to()
                + ") of "
                + segment.path
                + " are damaged")
        .readableFrom(range.to());
  }

  /// Whole batches, from memory or from the file; fewer than wanted when the file has not got all
  /// of them yet, or when one of them is not what was written.
  static LogSlice slice(StoredSegment segment, long from, long offset, long to, long nextOffset)
      throws IOException, StoreException {
    List<TailChunk> pinned = segment.cache.pin(from, to);
    if (pinned != null) {
      return new MemorySlice(pinned, from, Math.toIntExact(to - from), nextOffset);
    }
    // Asked for after the look into memory: what has left it was written before.
    StoredSegment.Written written = segment.written();
    if (from >= written.endPosition()) {
      // Neither here nor there: a deletion has dropped the memory meanwhile. That is no damage.
      throw new StoreException(
          StoreException.Category.IO, "segment " + segment.id + " is being deleted");
    }
    if (to > written.endPosition()) {
      return slice(segment, from, offset, written.endPosition(), written.endOffset());
    }
    if (segment.isUnreadable(from, to)) {
      throw new StoreException(
          StoreException.Category.UNREADABLE,
          "the disk could not read " + segment.path + " behind position " + from);
    }
    if (segment.isChecked(from, to)) {
      return fileSlice(segment, from, to, nextOffset);
    }
    return checkedSlice(segment, from, offset, to, written.endPosition());
  }

  private static LogSlice checkedSlice(
      StoredSegment segment, long from, long offset, long to, long writtenPosition)
      throws IOException, StoreException {
    try (FileCheck check = new FileCheck(segment, from, offset, to)) {
      try {
        check.run();
      } catch (IOException e) {
        if (FileNames.isDiskError(e)) {
          segment.couldNotRead(check.position(), to);
        }
        if (check.position() == from) {
          throw e;
        }
        // What lies before is good; the read that begins there will tell.
      }
      if (check.position() > from) {
        segment.checked(from, check.position());
        return fileSlice(segment, from, check.position(), check.offset());
      }
      StoreException damage =
          new StoreException(
              StoreException.Category.DAMAGED,
              "the batch of offset "
                  + offset
                  + " at position "
                  + from
                  + " of "
                  + segment.path
                  + " is not what was written");
      long behind = check.offsetBehind(writtenPosition);
      throw behind < 0 ? damage : damage.readableFrom(behind);
    }
  }

  private static LogSlice fileSlice(StoredSegment segment, long from, long to, long nextOffset) {
    segment.pinAgain();
    return new FileSlice(segment, from, Math.toIntExact(to - from), nextOffset);
  }

  @Override
  public Summary summary(SegmentId id) throws StoreException {
    return use(
        id,
        (segment, view, index) -> {
          if (!segment.isSealed()) {
            throw new StoreException(
                StoreException.Category.IO, "segment " + id + " is not sealed here");
          }
          SegmentFooter footer = footer(segment);
          boolean areHeadersRight = segment.headerAudit.passes(view, index, view.endOffset());
          return new Summary(
              footer.sizeBytes(),
              areHeadersRight ? footer.maxTimestamp() : SparseIndex.NO_TIMESTAMP,
              sealedMillis(segment));
        });
  }

  /// The data file's own time is not enough: a sync of its data does not store it, so after a crash
  /// it can lie before the last append. The footer is written after that append.
  private long sealedMillis(StoredSegment segment) throws IOException {
    long dataMillis = Files.getLastModifiedTime(segment.path).toMillis();
    try {
      return Math.max(dataMillis, Files.getLastModifiedTime(layout.footer(segment.id)).toMillis());
    } catch (NoSuchFileException e) {
      return dataMillis;
    }
  }

  @Override
  public @Nullable Found firstAtOrAfter(
      SegmentId id, long timestamp, long fromOffset, long endOffset) throws StoreException {
    return this.<@Nullable Found>use(
        id,
        (segment, view, index) ->
            new TimestampLookup(segment, view, index, fromOffset, endOffset)
                .firstAtOrAfter(timestamp));
  }

  @Override
  public @Nullable Found maxTimestamp(SegmentId id, long fromOffset, long endOffset)
      throws StoreException {
    return this.<@Nullable Found>use(
        id,
        (segment, view, index) ->
            new TimestampLookup(segment, view, index, fromOffset, endOffset).largest());
  }

  @Override
  public long bytesBetween(SegmentId id, long fromOffset, long toOffset) throws StoreException {
    return use(
        id,
        (segment, view, index) ->
            Math.max(
                // Between two index entries it cannot tell; a reader would wait for what is there.
                fromOffset < Math.min(toOffset, view.endOffset()) ? 1 : 0,
                position(segment, view, index, toOffset)
                    - position(segment, view, index, fromOffset)));
  }

  private static long position(
      StoredSegment segment, StoredSegment.View view, SparseIndex index, long offset)
      throws IOException, StoreException {
    if (offset >= view.endOffset()) {
      return view.endPosition();
    }
    if (offset <= view.baseOffset() || index.size() == 0) {
      return 0;
    }
    SparseIndex.Entry entry = index.floorByOffset(offset);
    if (segment.cache.chunkAt(entry.position()) == null) {
      return entry.position();
    }
    HeaderWalk walk = new HeaderWalk(segment, entry, view.endPosition());
    while (walk.offset() < offset && walk.peek() && walk.nextOffset() <= offset) {
      walk.step();
    }
    return walk.position();
  }

  @Override
  public long digestAt(SegmentId id, long offset) throws StoreException {
    OptionalLong known = knownDigests.at(id, offset);
    if (known.isPresent()) {
      return known.getAsLong();
    }
    for (OffsetRange range : view(id).damaged()) {
      if (range.from() < offset) {
        // Behind it the index knows no digest that one could trust.
        throw new StoreException(
            StoreException.Category.DAMAGED,
            "digest of segment " + id + " at " + offset + " is unknown: damaged before it");
      }
    }
    return ending(id, offset).digest();
  }

  private StoredSegment.View view(SegmentId id) throws StoreException {
    return use(id, (segment, view, index) -> view);
  }

  /// Digests that need no look at the segment.
  @FunctionalInterface
  public interface KnownDigests {
    OptionalLong at(SegmentId segment, long offset);
  }

  /// What a footer needs to know of everything below an offset.
  public record Ending(long position, long digest, long maxTimestamp) {}

  /// Where a batch boundary lies.
  public Ending ending(SegmentId id, long endOffset) throws StoreException {
    return use(
        id,
        (segment, view, index) -> {
          if (endOffset < view.baseOffset() || endOffset > view.endOffset()) {
            throw new StoreException(
                StoreException.Category.IO,
                "offset "
                    + endOffset
                    + " lies outside of segment "
                    + id
                    + ", ["
                    + view.baseOffset()
                    + ", "
                    + view.endOffset()
                    + ")");
          }
          if (endOffset == view.baseOffset() || index.size() == 0) {
            return new Ending(0, ChainDigest.start(id.value()), SparseIndex.NO_TIMESTAMP);
          }
          HeaderWalk walk =
              new HeaderWalk(segment, index.floorByOffset(endOffset - 1), view.endPosition());
          while (walk.offset() < endOffset && walk.peek()) {
            walk.step();
          }
          if (walk.offset() != endOffset) {
            throw new StoreException(
                StoreException.Category.IO,
                "segment " + id + " has no batch that ends at offset " + endOffset);
          }
          return new Ending(walk.position(), walk.digest(), walk.maxTimestamp());
        });
  }
}
