package io.floe.gateway.walrus;

import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import org.pcollections.PVector;

/// The JSON of `STATE`: Walrus's fields in its order. Segments are numbered from 1 in the order of
/// the chain; those that retention deleted, or that were sealed without a record, have no number.
final class StateReply {
  private StateReply() {}

  static String of(TopicRecord topic) {
    PVector<SegmentRecord> chain = topic.partitions().getFirst().chain();
    long sealedEntries = 0;
    Json sealed = new Json(false).object();
    Json leaders = new Json(false).object();
    for (int i = 0; i < chain.size(); i++) {
      SegmentRecord segment = chain.get(i);
      String number = Integer.toString(i + 1);
      leaders.key(number).number(segment.writer().node().value());
      if (segment.state() instanceof SegmentState.Sealed end) {
        long entries = end.endOffset() - segment.baseOffset();
        sealed.key(number).number(entries);
        sealedEntries += entries;
      }
    }
    return "{\"current_segment\":"
        + chain.size()
        + ",\"leader_node\":"
        + chain.getLast().writer().node()
        + ",\"last_sealed_entry_offset\":"
        + sealedEntries
        + ",\"sealed_segments\":"
        + sealed.endObject()
        + ",\"segment_leaders\":"
        + leaders.endObject()
        + "}";
  }
}
