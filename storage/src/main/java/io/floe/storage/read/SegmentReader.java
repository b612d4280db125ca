package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The read side of a store. It pins a segment for each call, and answers from the segment's index
/// and batch headers. [BatchReads] makes the slices.
///
/// Thread-safety: any thread.
public final class SegmentReader implements SegmentReads {
  private final StoreLayout layout;
  private final Function<SegmentId, @Nullable StoredSegment> segments;
  private final KnownDigests knownDigests;
  private final ReadChannels channels;
  private final LoadedFooters footers;

  public SegmentReader(
      StoreLayout layout,
      Function<SegmentId, @Nullable StoredSegment> segments,
      KnownDigests knownDigests,
      int channelsMax,
      int indexIntervalBytes) {
    this.layout = layout;
    this.segments = segments;
    this.knownDigests = knownDigests;
    this.channels = new ReadChannels(channelsMax);
    this.footers = new LoadedFooters(layout, indexIntervalBytes);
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
      StoredSegment.View view = footers.load(segment);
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
      channels.trim(segment);
    }
  }

  /// Closes every file that nobody reads.
  public void close() {
    channels.closeIdle();
  }

  @Override
  public LogSlice read(SegmentId id, long offset, long endOffset, int maxBytes)
      throws StoreException {
    return use(
        id,
        (segment, view, index) -> {
          try {
            LogSlice slice = BatchReads.read(segment, view, index, offset, endOffset, maxBytes);
            if (slice instanceof FileSlice ofFile && !channels.mayKeepOpen(segment)) {
              ofFile.detach();
            }
            return slice;
          } catch (StoreException e) {
            throw BatchReads.withResumeOffset(e, view, index, offset);
          }
        });
  }

  @Override
  public long visitHeaders(SegmentId id, long offset, long endOffset, HeaderVisitor visitor)
      throws StoreException {
    return use(
        id,
        (segment, view, index) ->
            BatchReads.visitHeaders(segment, view, index, offset, endOffset, visitor));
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
          SegmentFooter footer = footers.read(segment);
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
