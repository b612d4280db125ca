package io.floe.gateway.walrus;

import com.fasterxml.jackson.databind.node.ObjectNode;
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
    ObjectNode sealed = Json.object();
    ObjectNode leaders = Json.object();
    for (int i = 0; i < chain.size(); i++) {
      SegmentRecord segment = chain.get(i);
      String number = Integer.toString(i + 1);
      leaders.put(number, segment.writer().node().value());
      if (segment.state() instanceof SegmentState.Sealed end) {
        long entries = end.endOffset() - segment.baseOffset();
        sealed.put(number, entries);
        sealedEntries += entries;
      }
    }
    ObjectNode json =
        Json.object()
            .put("current_segment", chain.size())
            .put("leader_node", chain.getLast().writer().node().value())
            .put("last_sealed_entry_offset", sealedEntries);
    json.set("sealed_segments", sealed);
    json.set("segment_leaders", leaders);
    return Json.compact(json);
  }
}
