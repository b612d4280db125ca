package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;

/// Judges [RaiseFeatureLevel].
final class FeatureLevelDecision {
  private FeatureLevelDecision() {}

  static Decision decide(MetadataState state, RaiseFeatureLevel command) {
    if (state.featureLevel().isAtLeast(command.level())) {
      return new Decision.Accepted(List.of());
    }
    for (NodeRecord node : state.nodes()) {
      if (!command.supporters().contains(RaiseFeatureLevel.Supporter.of(node))) {
        return new Decision.Refused(
            new Refusal(
                Refusal.Reason.CONFLICT,
                "the registered process of node "
                    + node.id()
                    + " has not reported that it supports feature level "
                    + command.level().number()));
      }
    }
    return new Decision.Accepted(List.of(new MetadataEvent.FeatureLevelRaised(command.level())));
  }
}
