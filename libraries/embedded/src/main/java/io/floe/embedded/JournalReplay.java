package io.floe.embedded;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends to recovered segments the batches that only the [AppendJournal] has.
final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private JournalReplay() {}

  /// Returns the segments with their new ends, which are synced, and deletes the journal.
  static List<RecoveredSegment> run(SegmentStore store, List<RecoveredSegment> found)
      throws StoreException {
    Map<AppendJournal.Place, ByteBuffer> batches = AppendJournal.read(store.directory());
    List<RecoveredSegment> completed = new ArrayList<>();
    for (RecoveredSegment segment : found) {
      boolean hasMore = batches.containsKey(place(segment.spec(), segment.endOffset()));
      completed.add(hasMore ? complete(store, segment, batches) : segment);
    }
    warnOfGaps(completed, batches.keySet());
    AppendJournal.delete(store.directory());
    return completed;
  }

  /// A batch past the end of its segment follows one that a power loss or damage took.
  private static void warnOfGaps(List<RecoveredSegment> segments, Set<AppendJournal.Place> places) {
    Map<SegmentId, Long> lastOffsets = new HashMap<>();
    places.forEach(place -> lastOffsets.merge(place.segment(), place.baseOffset(), Math::max));
    for (RecoveredSegment segment : segments) {
      if (lastOffsets.getOrDefault(segment.spec().id(), -1L) > segment.endOffset()) {
        LOG.atWarn()
            .addKeyValue("segment", segment.spec().id())
            .addKeyValue("offset", segment.endOffset())
            .log("the append journal lacks a batch; the records from this offset on are lost");
      }
    }
  }

  private static AppendJournal.Place place(SegmentSpec segment, long offset) {
    return new AppendJournal.Place(segment.id(), segment.epoch(), offset);
  }

  private static RecoveredSegment complete(
      SegmentStore store, RecoveredSegment segment, Map<AppendJournal.Place, ByteBuffer> batches)
      throws StoreException {
    SegmentSpec spec = segment.spec();
    Lane lane = new Lane(store, spec.id());
    ByteBuffer batch;
    while ((batch = batches.get(place(spec, lane.endOffset()))) != null) {
      var _ = lane.append(batch, BatchHeader.recordCount(batch, 0));
    }
    Lane.await(lane.flushed());
    return new RecoveredSegment(
        spec,
        lane.endOffset(),
        Objects.requireNonNull(store.status(spec.id())).digest(),
        segment.inDoubt().behind(lane.endOffset()),
        segment.damaged(),
        segment.producerStateAtBase());
  }
}
