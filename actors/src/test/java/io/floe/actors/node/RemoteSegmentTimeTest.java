package io.floe.actors.node;

import static io.floe.actors.node.TestNode.acked;
import static io.floe.actors.node.TestNode.append;
import static io.floe.actors.node.TestNode.submit;
import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.SegmentRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lookups by time and retention when the writer's node has no replica of a sealed segment.
class RemoteSegmentTimeTest {
  private static final long HOUR = 3_600_000;
  private static final long NOW = System.currentTimeMillis();
  private static final long OLD = NOW - 2 * HOUR;

  /// Creates a topic with one replica, fills one segment, and waits for another node to write on.
  private static PartitionId leftBehind(ThreeNodes cluster, long header, long first, long second)
      throws Exception {
    PartitionId id = new PartitionId(new TopicId(UUID.randomUUID()), 0);
    Map<String, String> configs =
        Map.of("retention.ms", "-1", "floe.segment.records", "2", "floe.writer.rotation", "roll");
    submit(
        cluster.any(),
        new MetadataCommand.CreateTopic(
            id.topic(), UUID.randomUUID().toString(), 1, 1, new TreeMap<>(configs)));
    PartitionLog log = eventually(() -> cluster.leader(id));
    SegmentRecord filled = cluster.last(id);
    ByteBuffer batch =
        new BatchBuilder(Compression.GZIP, 1 << 10)
            .append(first, null, null)
            .append(second, null, null)
            .build();
    BatchHeader.setMaxTimestamp(batch, 0, header);
    acked(append(log, batch));
    eventually(() -> cluster.last(id).writer().equals(filled.writer()) ? null : filled);
    return id;
  }

  private static void retain(ThreeNodes cluster, PartitionId id, long millis) throws Exception {
    submit(
        cluster.any(),
        new MetadataCommand.AlterTopicConfigs(
            id.topic(),
            -1,
            List.of(new MetadataCommand.ConfigChange("retention.ms", String.valueOf(millis)))));
  }

  private static void awaitExpiry(ThreeNodes cluster, PartitionId id) {
    eventually(() -> eventually(() -> cluster.leader(id)).logStartOffset() == 2 ? id : null);
  }

  @Test
  void findsAndExpiresRecordsByTheirOwnTimes(@TempDir Path dir) throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, "floe.retention.check-interval = 100 ms")) {
      PartitionId fresh = leftBehind(cluster, OLD, NOW, OLD);
      PartitionId old = leftBehind(cluster, OLD, OLD, OLD);
      PartitionId future = leftBehind(cluster, NOW * 1_000, NOW * 1_000, NOW);
      retain(cluster, fresh, HOUR);
      retain(cluster, old, HOUR);
      retain(cluster, future, 100);
      awaitExpiry(cluster, old);
      awaitExpiry(cluster, future);

      PartitionLog log = eventually(() -> cluster.leader(fresh));
      assertThat(log.firstAtOrAfter(NOW - HOUR).join().orElse(null))
          .extracting(PartitionLog.RecordPosition::offset, PartitionLog.RecordPosition::timestamp)
          .containsExactly(0L, NOW);
      assertThat(log.maxTimestamp().join().orElse(null))
          .extracting(PartitionLog.RecordPosition::timestamp)
          .isEqualTo(NOW);
    }
  }
}
