package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReservedTopic;
import java.util.List;

/// Judges [RaiseFeatureLevel].
public final class FeatureLevelDecision {
  private FeatureLevelDecision() {}

  /// Why a user's topic keeps the cluster from a level, or empty.
  public static String topicObstacle(MetadataState state, FeatureLevel level) {
    for (ReservedTopic reserved : ReservedTopic.values()) {
      String taken = state.collidingName(reserved.topicName());
      if (taken != null
          && level.isAtLeast(reserved.level())
          && !state.featureLevel().isAtLeast(reserved.level())) {
        return "topic "
            + taken
            + " has a name that feature level "
            + reserved.level().number()
            + " reserves: copy its records to another topic, then run 'floe topic delete "
            + taken
            + "'";
      }
    }
    return "";
  }

  static Decision decide(MetadataState state, RaiseFeatureLevel command) {
    if (state.featureLevel().isAtLeast(command.level())) {
      return new Decision.Accepted(List.of());
    }
    String obstacle = topicObstacle(state, command.level());
    if (!obstacle.isEmpty()) {
      return new Decision.Refused(new Refusal(Refusal.Reason.CONFLICT, obstacle));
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
