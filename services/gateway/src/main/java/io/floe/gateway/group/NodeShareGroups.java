package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.MetadataView;
import io.floe.api.share.ShareSession;
import io.floe.gateway.share.SharePartitions;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// [ShareGroups] for the listeners of this node.
///
/// Thread-safety: any thread.
final class NodeShareGroups implements ShareGroups {
  private final NodeGroups coordinators;
  private final ConsumerGroups groups;
  private final MetadataView log;

  NodeShareGroups(MetadataView log, NodeGroups coordinators, ConsumerGroups groups) {
    this.log = log;
    this.coordinators = coordinators;
    this.groups = groups;
  }

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    // Here too, because an older coordinator would not know the request.
    String tooEarly = SharePartitions.whyUnsupported(log.metadata());
    if (tooEarly != null) {
      return CompletableFuture.failedFuture(
          new GroupException(GroupError.INVALID_REQUEST, tooEarly));
    }
    Set<String> topics = heartbeat.topics();
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(heartbeat.groupId())
            .setMemberId(heartbeat.memberId())
            .setMemberEpoch(heartbeat.memberEpoch())
            .setRackId(heartbeat.rack())
            .setSubscribedTopicNames(topics == null ? null : List.copyOf(topics));
    return coordinators
        .ask(heartbeat.groupId(), ShareRpc.HEARTBEAT, request)
        .thenApply(answer -> membership((ShareGroupHeartbeatResponseData) answer));
  }

  private Membership membership(ShareGroupHeartbeatResponseData answer) {
    if (answer.errorCode() == Errors.UNSUPPORTED_VERSION.code()) {
      // The coordinator has not heard of the new feature level yet.
      throw new GroupException(
          GroupError.COORDINATOR_UNAVAILABLE, String.valueOf(answer.errorMessage()));
    }
    NodeGroups.check(answer.errorCode(), answer.errorMessage());
    TreeSet<GroupPartition> assigned = null;
    if (answer.assignment() != null) {
      assigned = new TreeSet<>();
      for (var topic : answer.assignment().topicPartitions()) {
        assigned.addAll(coordinators.assigned(topic.topicId(), topic.partitions()));
      }
    }
    return new Membership(
        String.valueOf(answer.memberId()),
        answer.memberEpoch(),
        answer.heartbeatIntervalMs(),
        assigned);
  }

  @Override
  public ShareSession open(Caller caller, String groupId, String memberId) {
    return groups.sharePartitions().open(caller, groupId, memberId);
  }
}
