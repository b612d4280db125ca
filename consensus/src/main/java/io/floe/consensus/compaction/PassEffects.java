package io.floe.consensus.compaction;

import io.floe.model.NodeId;
import io.floe.model.compaction.CleaningRule;
import java.util.List;

/// What a pass wants done. None of these may call the core.
public interface PassEffects extends RewriteEffects {
  /// Compute the partition's scope, and answer with [PassEvent.Surveyed] or [PassEvent.Failed].
  void survey();

  /// Ask these nodes for their disk space, and answer with [PassEvent.SpaceMeasured].
  void measureSpace(List<NodeId> nodes);

  /// Find the surviving records, and answer with [PassEvent.Scanned] or [PassEvent.Failed].
  void scan(List<PassInput> inputs, CleaningRule rule, long scratchBytesMax);

  /// The pass is over: stop its work and free its scratch space.
  void ended(PassResult result);
}
