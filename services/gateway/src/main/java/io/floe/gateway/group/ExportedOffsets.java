package io.floe.gateway.group;

import io.floe.model.group.LatestValues;
import io.floe.model.group.OffsetsExport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/// Selects what a restore point keeps of the coordinators' topics: offsets and the states of share
/// partitions, and no members.
final class ExportedOffsets {
  /// The highest of the record types of an offset commit, 0 and 1.
  private static final short COMMIT_TYPE_MAX = 1;

  private ExportedOffsets() {}

  /// A restored group has no members, so its offsets expire by their commit time. They get the
  /// export's, or an idle partition's offset would expire at once.
  static byte[] of(List<LatestValues.Entry> values, long nowMillis) {
    GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    List<OffsetsExport.Commit> commits = new ArrayList<>();
    for (LatestValues.Entry entry : values) {
      short type = entry.key().length < Short.BYTES ? -1 : ByteBuffer.wrap(entry.key()).getShort();
      if (type >= 0 && type <= COMMIT_TYPE_MAX) {
        CoordinatorRecord record =
            serde.deserialize(ByteBuffer.wrap(entry.key()), ByteBuffer.wrap(entry.value()));
        if (record.value().message() instanceof OffsetCommitValue commit) {
          commit.setCommitTimestamp(nowMillis);
        }
        commits.add(new OffsetsExport.Commit(entry.key(), serde.serializeValue(record)));
      }
    }
    return OffsetsExport.encode(commits);
  }

  /// Every record of the share groups' topic is a whole state. The groups themselves are not
  /// exported: [RestoredGroups] derives them from their states.
  static byte[] ofShareStates(List<LatestValues.Entry> values) {
    return OffsetsExport.encode(
        values.stream()
            .map(entry -> new OffsetsExport.Commit(entry.key(), entry.value()))
            .toList());
  }
}
