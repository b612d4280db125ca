package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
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
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.client.ClientSecurityException;
import io.floe.client.internal.ClientErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster's consumer groups over TCP. Requests go to the node that feeds the metadata, which
/// forwards them to the coordinator. If that node finds no coordinator for some seconds, it may be
/// partitioned from it, so the other nodes are tried in turn. A call also fails with
/// [ClientSecurityException].
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteGroups implements Groups {
  /// A little longer than the node's own limit.
  private static final long TIMEOUT_SECONDS = CALL_TIMEOUT_SECONDS + 5;

  private static final Logger LOG = LoggerFactory.getLogger(RemoteGroups.class);

  private final RemoteCluster cluster;
  private final Duration timeout;
  private final Map<String, Route> routes = new ConcurrentHashMap<>();

  /// @param timeout how long a node may find no coordinator before others are asked
  RemoteGroups(RemoteCluster cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
    return ask(commit.groupId(), new Request.Commit(commit))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.CommitDone done) {
                return done.result();
              }
              throw refused(reply);
            });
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
    return ask(heartbeat.groupId(), new Request.Heartbeat(heartbeat))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Member member) {
                return member.membership();
              }
              throw refused(reply);
            });
  }

  private CompletableFuture<Reply> ask(String groupId, Request request) {
    return routes.computeIfAbsent(groupId, Route::new).ask(request);
  }

  /// The route to one group's coordinator.
  private final class Route {
    private final String groupId;

    /// Used instead of the metadata feed's node.
    private @Nullable HostPort alternative;

    /// When the current series of failed requests began.
    private @Nullable Long unavailableSinceNanos;

    private boolean isLogged;

    Route(String groupId) {
      this.groupId = groupId;
    }

    CompletableFuture<Reply> ask(Request request) {
      HostPort node = node();
      ClientSecurityException refusal = cluster.refusal();
      if (node == null && refusal != null) {
        return CompletableFuture.failedFuture(refusal);
      }
      long sentNanos = System.nanoTime();
      CompletableFuture<Reply> response =
          node == null
              ? CompletableFuture.completedFuture(unavailable(cluster.lastError()))
              : cluster
                  .connections()
                  .ask(node, request)
                  .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .exceptionally(failure -> lost(node, failure));
      return response.whenComplete((reply, failure) -> onReply(node, sentNanos, reply));
    }

    /// Stops using a node that is down or does not respond.
    private synchronized Reply lost(HostPort node, Throwable failure) {
      if (node.equals(alternative)) {
        alternative = null;
      }
      ClientSecurityException refusal = ClientErrors.refusal(failure);
      if (refusal != null) {
        throw ClientErrors.about("group " + groupId, refusal);
      }
      return unavailable(String.valueOf(failure.getMessage()));
    }

    private synchronized @Nullable HostPort node() {
      return alternative == null ? cluster.anyNode() : alternative;
    }

    private synchronized void onReply(@Nullable HostPort node, long sentNanos, Reply reply) {
      if (!isUnavailable(reply)) {
        if (isLogged) {
          LOG.atInfo()
              .addKeyValue("group", groupId)
              .addKeyValue("peer", node)
              .log("the group coordinator is available again");
        }
        unavailableSinceNanos = null;
        isLogged = false;
        return;
      }
      if (unavailableSinceNanos == null) {
        unavailableSinceNanos = sentNanos;
      }
      // A request to the previous node is no reason to switch again.
      if (System.nanoTime() - unavailableSinceNanos > timeout.toNanos()
          && Objects.equals(node, node())) {
        if (!isLogged) {
          LOG.atWarn()
              .addKeyValue("group", groupId)
              .addKeyValue("peer", node)
              .addKeyValue("cause", refused(reply).reason())
              .log("the group coordinator is unavailable; trying each node in turn");
        }
        isLogged = true;
        alternative = after(node);
      }
    }
  }

  private @Nullable HostPort after(@Nullable HostPort node) {
    List<HostPort> known = new ArrayList<>(cluster.view().nodes().values());
    return known.isEmpty() ? null : known.get((known.indexOf(node) + 1) % known.size());
  }

  private static boolean isUnavailable(Reply reply) {
    return reply instanceof Reply.Failed
        || (reply instanceof Reply.GroupRefused refused
            && refused.error() == GroupError.COORDINATOR_UNAVAILABLE);
  }

  private static Reply unavailable(String message) {
    return new Reply.GroupRefused(GroupError.COORDINATOR_UNAVAILABLE, message);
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
