package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.MetadataView;
import io.floe.gateway.lag.Leaders;
import io.floe.gateway.lag.LogRange;
import io.floe.gateway.lag.Lookup;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.jspecify.annotations.Nullable;

/// Tells Kafka's coordinator the high watermarks from which it computes a share group's lag.
///
/// Thread-safety: any thread; nothing blocks.
final class EndOffsets implements PartitionMetadataClient {
  private static final Duration BUDGET = Duration.ofSeconds(1);

  private final MetadataView log;
  private final Leaders leaders;
  private final Jobs jobs;

  EndOffsets(LogService node) {
    log = node.log();
    leaders = new Leaders(node);
    jobs = node.jobs();
  }

  @Override
  public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
      Set<TopicPartition> partitions) {
    Map<TopicPartition, PartitionId> ids = new HashMap<>();
    Map<PartitionId, Set<Long>> lookups = new HashMap<>();
    for (TopicPartition partition : partitions) {
      TopicRecord topic = log.metadata().topic(partition.topic());
      if (topic != null) {
        PartitionId id = new PartitionId(topic.id(), partition.partition());
        ids.put(partition, id);
        lookups.put(id, Set.of());
      }
    }
    CompletableFuture<Map<PartitionId, LogRange>> ranges =
        jobs.run(
            "share-end-offsets", () -> leaders.ask(Lookup.TIMESTAMP_AT_OFFSET, lookups, BUDGET));
    Map<TopicPartition, CompletableFuture<OffsetResponse>> responses = new HashMap<>();
    for (TopicPartition partition : partitions) {
      responses.put(partition, ranges.thenApply(found -> response(found.get(ids.get(partition)))));
    }
    return responses;
  }

  private static OffsetResponse response(@Nullable LogRange range) {
    return range == null
        ? new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE)
        : new OffsetResponse(range.endOffset(), Errors.NONE);
  }

  @Override
  public void close() {}
}
