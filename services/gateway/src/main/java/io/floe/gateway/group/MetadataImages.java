package io.floe.gateway.group;

import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.jspecify.annotations.Nullable;

/// The metadata as Kafka's coordinator reads it: topics, their ids and numbers of partitions. Who
/// writes what does not matter to it, so an image changes only when topics do.
///
/// Thread-safety: none.
final class MetadataImages {
  /// Who has the replicas matters only for racks, and those are left out: no assignor of Kafka 4.4
  /// looks at them, and with them a group would be assigned anew for each copy that moves.
  private static final int NODE = 0;

  private final Map<TopicId, Integer> known = new HashMap<>();
  private MetadataImage image = MetadataImage.EMPTY;

  /// What is new.
  record Change(MetadataDelta delta, MetadataImage image) {}

  /// What is new in a state since the last call; null when nothing changed that matters.
  @Nullable Change follow(MetadataState state) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    boolean isChanged = false;
    // Deletions first: a new topic may have the name of an old one.
    for (TopicId id : List.copyOf(known.keySet())) {
      if (state.topic(id) == null) {
        delta.replay(new RemoveTopicRecord().setTopicId(uuid(id)));
        known.remove(id);
        isChanged = true;
      }
    }
    for (TopicRecord topic : state.topics()) {
      int count = topic.partitions().size();
      Integer before = known.put(topic.id(), count);
      if (before == null) {
        delta.replay(
            new org.apache.kafka.common.metadata.TopicRecord()
                .setName(topic.name())
                .setTopicId(uuid(topic.id())));
      }
      for (int i = before == null ? 0 : before; i < count; i++) {
        delta.replay(
            new PartitionRecord()
                .setTopicId(uuid(topic.id()))
                .setPartitionId(i)
                .setReplicas(List.of(NODE))
                .setIsr(List.of(NODE))
                .setLeader(NODE));
        isChanged = true;
      }
    }
    if (!isChanged) {
      return null;
    }
    image = delta.apply(new MetadataProvenance(state.version(), 1, 0, true));
    return new Change(delta, image);
  }

  static TopicId topicId(Uuid id) {
    return new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
  }

  static Uuid uuid(TopicId id) {
    return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
  }
}
