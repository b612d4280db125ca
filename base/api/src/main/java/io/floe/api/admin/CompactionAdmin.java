package io.floe.api.admin;

import io.floe.api.Caller;
import io.floe.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// Admin operations on compaction. The rules of [Admin] apply; the node asks the partitions'
/// leaders.
public interface CompactionAdmin {
  /// Describes every partition of a topic, in order. Empty if the topic does not exist or is not
  /// compacted.
  CompletionStage<List<PartitionCompaction>> status(Caller caller, TopicId topic);

  /// Seals the open segments and starts a pass whatever the dirty ratio. `min.compaction.lag.ms`
  /// and `delete.retention.ms` still apply. Completes when the leaders have accepted the request;
  /// [PartitionCompaction#stateOf] then tells when each pass has ended.
  ///
  /// @param partitions empty for all
  /// @param request identifies the request in [#status]; see [PartitionCompaction.Request#newId]. A
  ///   leader that knows it already starts nothing, so a call may be repeated
  CompletionStage<AdminResult> start(
      Caller caller, TopicId topic, Set<Integer> partitions, long request, boolean validateOnly);
}
