package io.floe.api.group;

import io.floe.api.Caller;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareSession;
import java.util.concurrent.CompletionStage;

/// The cluster's share groups: the same groups that Kafka's share consumers join.
///
/// A member gets its partitions from the group's coordinator by [#heartbeat], through any node. It
/// acquires and acknowledges records on each partition's leader, in a [ShareSession] of that node.
///
/// Thread-safety: any thread; nothing blocks.
public interface ShareGroups {
  /// The longest member id, as in Kafka.
  int MEMBER_ID_LENGTH_MAX = 36;

  /// The end of the client id of `floe consume`. It accepts every record that it has printed, and
  /// Kafka's client cannot return the others. The locks of such a client therefore end without
  /// using up a delivery.
  String TOOL_CLIENT_ID = "floe-tool";

  /// For a node that has no groups: refuses everything.
  ShareGroups NONE =
      new ShareGroups() {
        @Override
        public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
          return Groups.NONE.heartbeat(caller, heartbeat);
        }

        @Override
        public ShareSession open(Caller caller, String groupId, String memberId) {
          throw new ShareException(
              ShareError.UNSUPPORTED,
              "no group coordinator in this node: add floe-gateway to the class path");
        }
      };

  /// Joins a share group, stays in it, or leaves it, as `Groups.heartbeat` does and with the same
  /// errors. Several members may be assigned one partition, and a member reports none as owned:
  /// only the ids, the epoch, the rack and the topics of the heartbeat count. The assignment is
  /// repeated whenever the heartbeat names the topics.
  CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat);

  /// Opens a session on this node. The caller closes it, at the latest with its connection.
  ///
  /// Errors: [ShareException], `AccessDeniedException`.
  ShareSession open(Caller caller, String groupId, String memberId);
}
