package io.floe.http.v1.admin;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// Metadata in which node 2 has the only replica of every segment.
final class FixedMetadata {
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(2), new StoreIncarnation(1));

  private FixedMetadata() {}

  static MetadataState of(List<TopicRecord> topics) {
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    for (int id = 1; id <= 2; id++) {
      draft.putNode(
          new NodeRecord(
              new NodeId(id), REPLICA.incarnation(), new ProcessIncarnation(1), "host", id, null));
    }
    topics.forEach(draft::addTopic);
    return draft.done();
  }

  /// Segment ids count from 1 through all partitions. A sealed segment has ten records.
  static TopicRecord topic(String name, int partitions, int segments) {
    List<PartitionRecord> all = new ArrayList<>();
    WriterId writer = new WriterId(REPLICA.node(), new ProcessIncarnation(1));
    for (int index = 0; index < partitions; index++) {
      List<SegmentRecord> chain = new ArrayList<>();
      for (int i = 1; i <= segments; i++) {
        SegmentState state =
            i == segments
                ? new SegmentState.Open()
                : new SegmentState.Sealed(10L * i, 0, List.of(REPLICA), false);
        chain.add(
            new SegmentRecord(
                new SegmentId((long) index * segments + i),
                1,
                10L * (i - 1),
                writer,
                List.of(REPLICA),
                1,
                state));
      }
      all.add(new PartitionRecord(index, 0, TreePVector.from(chain)));
    }
    return new TopicRecord(
        new TopicId(UUID.randomUUID()), name, 1, TreePMap.empty(), TreePVector.from(all), 1);
  }
}
