package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Keeps the metadata bounded. It folds a chain's evicted prefix into one entry, the root of a tree
/// of [IndexPage]s, and drops from that tree what lies below the log start.
///
/// Pages are never changed: a change writes new ones along the left or the right edge, and its
/// command names the root that it replaces.
///
/// Thread-safety: none.
public final class Archiver {
  /// The sizes of an archive's pages.
  ///
  /// @param segmentsMin how many evicted segments are worth new pages
  /// @param pageEntries the most in one page
  public record Shape(int segmentsMin, int pageEntries) {
    public static final Shape STANDARD = new Shape(16, 1_024);
  }

  private final Bucket bucket;
  private final TieringHost host;
  private final Shape shape;

  public Archiver(Bucket bucket, TieringHost host, Shape shape) {
    this.bucket = bucket;
    this.host = host;
    this.shape = shape;
  }

  /// Does what is due for a partition, and returns whether anything was.
  public boolean run(PartitionId id) throws TieringException {
    MetadataState state = host.metadata();
    TopicRecord topic = state.topic(id.topic());
    PartitionRecord partition = state.partition(id);
    if (topic == null || partition == null || topic.isCompacted()) {
      return false;
    }
    List<SegmentRecord> chain = partition.chain();
    SegmentRecord first = chain.getFirst();
    int from = first.isArchive() ? 1 : 0;
    int to = from;
    // A damaged one stays in the chain, where the doctor sees it and an operator can give it up.
    while (chain.get(to).isEvicted()
        && chain.get(to).sealed().hasIntactObject()
        && chain.get(to + 1).isEvicted()) {
      to++;
    }
    to = to - from < shape.segmentsMin() ? from : to;
    long logStart = partition.logStartOffset();
    boolean isTrimmed =
        first.remote() instanceof RemoteSegment.Archived root
            && root.firstEndOffset() <= logStart
            && logStart < first.sealed().endOffset();
    if (to == from && !isTrimmed) {
      return false;
    }
    Change change = new Change(state, id);
    List<SegmentRecord> level = chain.subList(from, to);
    if (first.isArchive()) {
      SegmentRecord kept = isTrimmed ? change.trimmed(first, logStart, true) : first;
      level = level.isEmpty() ? List.of(kept) : change.appended(kept, level);
    }
    while (level.size() > 1 || !level.getFirst().isArchive()) {
      level = change.pages(level);
    }
    SegmentRecord root = level.getFirst();
    RemoteSegment replaced = Objects.requireNonNull(first.remote());
    RemoteSegment remote = Objects.requireNonNull(root.remote()).withDamage(replaced.isDamaged());
    host.commit(
        new TieringCommand.Archive(
            replaced.key(), to, root.withState(root.sealed().withRemote(remote))));
    return true;
  }

  /// The new pages of one command. All carry the same sweep number, so the root's stands for all.
  private final class Change {
    private final MetadataState state;
    private final PartitionId partition;

    Change(MetadataState state, PartitionId partition) {
      this.state = state;
      this.partition = partition;
    }

    private List<SegmentRecord> entries(SegmentRecord archive) throws TieringException {
      return IndexPage.read(
          bucket, (RemoteSegment.Archived) Objects.requireNonNull(archive.remote()));
    }

    SegmentRecord trimmed(SegmentRecord archive, long logStart, boolean isRoot)
        throws TieringException {
      List<SegmentRecord> entries = entries(archive);
      entries.removeIf(entry -> entry.sealed().endOffset() <= logStart);
      SegmentRecord first = entries.getFirst();
      if (first.remote() instanceof RemoteSegment.Archived child) {
        if (isRoot && entries.size() == 1) {
          return trimmed(first, logStart, true);
        }
        if (child.firstEndOffset() <= logStart) {
          entries.set(0, trimmed(first, logStart, false));
        }
      }
      return pages(entries).getFirst();
    }

    /// Returns archives of the same height.
    List<SegmentRecord> appended(SegmentRecord archive, List<SegmentRecord> segments)
        throws TieringException {
      if (archive.remote() instanceof RemoteSegment.Archived page
          && page.height() == 1
          && page.segments() >= shape.pageEntries()) {
        return Stream.concat(Stream.of(archive), pages(segments).stream()).toList();
      }
      List<SegmentRecord> entries = entries(archive);
      entries.addAll(
          entries.getLast().isArchive() ? appended(entries.removeLast(), segments) : segments);
      return pages(entries);
    }

    List<SegmentRecord> pages(List<SegmentRecord> entries) throws TieringException {
      List<SegmentRecord> pages = new ArrayList<>();
      for (int from = 0; from < entries.size(); from += shape.pageEntries()) {
        List<SegmentRecord> part =
            entries.subList(from, Math.min(entries.size(), from + shape.pageEntries()));
        ObjectKey key =
            new ObjectKey(
                state.clusterId(),
                partition,
                part.getLast().id(),
                state.tiering().sweep(),
                host.random());
        byte[] page = IndexPage.encode(key, part);
        bucket.put(key.toString(), page);
        pages.add(IndexPage.summary(key, page.length, part));
      }
      return pages;
    }
  }
}
