package io.floe.gateway.kafka.produce;

import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/// One partition's part of a produce request.
record ProduceItem(String topicName, Uuid topicId, PartitionProduceData part) {
  /// First version with topic ids instead of names.
  static final short TOPIC_ID_SINCE = 13;

  int index() {
    return part.index();
  }

  @Nullable BaseRecords records() {
    return part.records();
  }

  @Nullable TopicRecord topicIn(MetadataState state, short version) {
    return version >= TOPIC_ID_SINCE
        ? state.topic(Topology.topicId(topicId))
        : state.topic(topicName);
  }
}
