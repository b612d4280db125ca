package io.floe.embedded;

import io.floe.model.batch.BatchHeader;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Appends to recovered segments the batches that only the [AppendJournal] has.
final class JournalReplay {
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
    AppendJournal.delete(store.directory());
    return completed;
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
