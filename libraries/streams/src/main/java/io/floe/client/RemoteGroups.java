package io.floe.client;

import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.transaction.TransactionException;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.transaction.ProducerIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/// A cluster's consumer groups over TCP. A call also fails with `ClientSecurityException`.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteGroups implements Groups {
  private final RemoteCluster cluster;
  private final Duration timeout;
  private final Map<String, CoordinatorRoute> routes = new ConcurrentHashMap<>();

  /// @param timeout how long a node may find no coordinator before others are asked
  RemoteGroups(RemoteCluster cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
    return ask(commit.groupId(), new Request.Commit(commit)).thenApply(RemoteGroups::result);
  }

  @Override
  public CompletionStage<CommitResult> commitInTransaction(
      Caller caller, String transactionalId, ProducerIdentity producer, OffsetCommit commit) {
    return ask(commit.groupId(), new Request.CommitInTransaction(transactionalId, producer, commit))
        .thenApply(RemoteGroups::result);
  }

  private static CommitResult result(Reply reply) {
    if (reply instanceof Reply.CommitDone done) {
      return done.result();
    } else if (reply instanceof Reply.TransactionRefused refused) {
      throw new TransactionException(refused.error(), refused.message());
    }
    throw refused(reply);
  }

  @Override
  public CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
      Caller caller, OffsetQuery query) {
    return ask(query.groupId(), new Request.Committed(query))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Committed found) {
                return found.offsets();
              }
              throw refused(reply);
            });
  }

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    return membership(heartbeat.groupId(), new Request.Heartbeat(heartbeat));
  }

  CompletionStage<Membership> shareHeartbeat(GroupHeartbeat heartbeat) {
    return membership(heartbeat.groupId(), new Request.ShareHeartbeat(heartbeat));
  }

  private CompletionStage<Membership> membership(String groupId, Request heartbeat) {
    return ask(groupId, heartbeat)
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Member member) {
                return member.membership();
              }
              throw refused(reply);
            });
  }

  private CompletableFuture<Reply> ask(String groupId, Request request) {
    return routes
        .computeIfAbsent(groupId, id -> new CoordinatorRoute(cluster, timeout, "group", id))
        .ask(request);
  }

  private static GroupException refused(Reply reply) {
    if (reply instanceof Reply.GroupRefused refused) {
      return new GroupException(refused.error(), refused.message());
    } else if (reply instanceof Reply.Failed failed) {
      return new GroupException(GroupError.COORDINATOR_UNAVAILABLE, failed.message());
    }
    return new GroupException(GroupError.INTERNAL, "unexpected reply: " + reply);
  }
}
