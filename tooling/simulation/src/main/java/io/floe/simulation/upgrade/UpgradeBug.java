package io.floe.simulation.upgrade;

import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.NodeSupport;
import io.floe.consensus.metadata.quorum.QuorumRules;
import org.jspecify.annotations.Nullable;

/// A rule that a simulation leaves out, to show that its invariants notice.
public enum UpgradeBug {
  FOUNDS_ABOVE_A_SEED,
  ADMITS_AN_OLD_NODE,
  ADMITS_WHILE_A_RAISE_IS_PENDING,
  TAKES_SILENCE_FOR_SUPPORT,
  IGNORES_THE_PROCESS_INCARNATION,
  APPENDS_BEHIND_A_REGISTRATION,
  APPENDS_BEHIND_A_RESERVED_TOPIC,
  PROPOSES_ABOVE_THE_LEVEL;

  static QuorumRules rules(@Nullable UpgradeBug bug) {
    return new QuorumRules() {
      @Override
      protected int foundingLevel(int configured, int highestOfAllSeeds) {
        return bug == FOUNDS_ABOVE_A_SEED
            ? configured
            : super.foundingLevel(configured, highestOfAllSeeds);
      }

      @Override
      protected boolean mayAdmit(LevelRange levels, int clusterLevel) {
        return bug == ADMITS_AN_OLD_NODE || super.mayAdmit(levels, clusterLevel);
      }

      @Override
      protected boolean mayAddMember(boolean isRaisePending) {
        return bug == ADMITS_WHILE_A_RAISE_IS_PENDING || super.mayAddMember(isRaisePending);
      }

      @Override
      protected boolean blocks(NodeSupport node, int level) {
        if (bug == TAKES_SILENCE_FOR_SUPPORT && node.levels() == null) {
          return false;
        }
        return super.blocks(
            bug == IGNORES_THE_PROCESS_INCARNATION
                ? new NodeSupport(node.node(), node.levels(), true)
                : node,
            level);
      }

      @Override
      protected boolean mayAppendRaise(
          boolean isRegistrationPending, boolean isReservedTopicPending) {
        return super.mayAppendRaise(
            isRegistrationPending && bug != APPENDS_BEHIND_A_REGISTRATION,
            isReservedTopicPending && bug != APPENDS_BEHIND_A_RESERVED_TOPIC);
      }
    };
  }
}
