package io.floe.consensus.metadata.quorum;

/// The safety rules of the quorum cores. Only the simulator overrides one, to show that its
/// checkers notice when the rule is missing.
///
/// Thread-safety: immutable.
public class QuorumRules {
  public static final QuorumRules STANDARD = new QuorumRules();

  protected QuorumRules() {}

  /// A command that was sent in an expired session may have been executed. A new session would not
  /// recognize it as a duplicate.
  protected boolean mayMoveToNewSession(boolean wasSent) {
    return !wasSent;
  }

  /// A session that holds `answersMax` unconfirmed answers executes nothing more. Later commands
  /// must therefore leave room for the oldest open one, which confirms them.
  protected boolean maySend(long sequence, long answeredBelow, int answersMax) {
    return sequence - answeredBelow < answersMax;
  }

  /// A node that is still catching up sees memberships from before its admission. It has been
  /// removed only if it is missing from a committed membership after it was a member.
  protected boolean isRemoved(long memberAt, long commitIndex) {
    return memberAt > 0 && commitIndex >= memberAt;
  }

  /// A seed that has not answered may belong to a cluster already.
  protected boolean mayFound(int silentSeeds) {
    return silentSeeds == 0;
  }

  /// A new cluster starts at a level that every seed supports.
  protected int foundingLevel(int configured, int highestOfAllSeeds) {
    return Math.min(configured, highestOfAllSeeds);
  }

  /// A node that cannot read the log must not become a member: the quorum would count on it.
  protected boolean mayAdmit(LevelRange levels, int clusterLevel) {
    return levels.contains(clusterLevel);
  }

  /// While a raise is in the log but not applied, the level that a new member needs is not known.
  protected boolean mayAddMember(boolean isRaisePending) {
    return !isRaisePending;
  }

  /// A node that is silent or starting may run an older release.
  protected boolean blocks(NodeSupport node, int level) {
    return !node.obstacle(level).isEmpty();
  }

  /// A registration, or a topic with a reserved name, that is applied before the raise makes the
  /// state machine refuse it.
  protected boolean mayAppendRaise(boolean isRegistrationPending, boolean isReservedTopicPending) {
    return !isRegistrationPending && !isReservedTopicPending;
  }

  /// The previous incarnation of a wiped node stays a member while there is a reason to wait.
  protected boolean mayReplace(String reasonToWait) {
    return reasonToWait.isEmpty();
  }
}
