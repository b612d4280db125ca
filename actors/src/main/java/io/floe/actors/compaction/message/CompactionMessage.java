package io.floe.actors.compaction.message;

import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.PartitionId;
import java.util.List;

/// A call or an answer of [PeerService#COMPACTION].
public sealed interface CompactionMessage {
  /// The most partitions in one call, which keeps its answer within one message.
  int PARTITIONS_MAX = 100;

  /// Answered by [Started].
  record Start(long request, List<PartitionId> partitions) implements CompactionMessage {}

  /// The partitions that the node leads and compacts.
  record Started(List<PartitionId> partitions) implements CompactionMessage {}

  /// Answered by [Described].
  record Describe(List<PartitionId> partitions) implements CompactionMessage {}

  /// The partitions that the node leads and compacts.
  record Described(List<PartitionCompaction> partitions) implements CompactionMessage {}

  /// Answered by [Space].
  record AskSpace() implements CompactionMessage {}

  /// Free space beyond the node's reserve; may be negative
  record Space(long spareBytes) implements CompactionMessage {}

  /// Has an empty answer; [Report]s follow as calls of their own.
  record Copy(CopyRequest request) implements CompactionMessage {}

  /// Has an empty answer.
  record Report(CopyReport report) implements CompactionMessage {}
}
