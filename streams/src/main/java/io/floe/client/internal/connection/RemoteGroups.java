package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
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

/// A cluster's groups over TCP, through whichever node is followed: it finds the coordinator. One
/// that finds none for some seconds may be cut off from it alone, so another one is asked then.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteGroups implements Groups {
  /// A little longer than the node's own limit.
  private static final long TIMEOUT_SECONDS = CALL_TIMEOUT_SECONDS + 5;

  private static final Logger LOG = LoggerFactory.getLogger(RemoteGroups.class);

  private final RemoteCluster cluster;
  private final Duration timeout;
  private final Map<String, Way> ways = new ConcurrentHashMap<>();

  /// @param timeout how long a node may find no coordinator before others are asked
  RemoteGroups(RemoteCluster cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<CommitResult> commit(OffsetCommit commit) {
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
  public CompletionStage<Map<GroupPartition, CommittedOffset>> committed(OffsetQuery query) {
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
  public CompletionStage<Membership> heartbeat(GroupHeartbeat heartbeat) {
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
    return ways.computeIfAbsent(groupId, Way::new).ask(request);
  }

  /// The way to one group's coordinator.
  private final class Way {
    private final String groupId;

    /// Asked instead of the followed node.
    private @Nullable HostPort other;

    /// When the first of the calls began that all have found no coordinator.
    private @Nullable Long awaySinceNanos;

    private boolean isLogged;

    Way(String groupId) {
      this.groupId = groupId;
    }

    CompletableFuture<Reply> ask(Request request) {
      HostPort node = node();
      long askedNanos = System.nanoTime();
      CompletableFuture<Reply> answer =
          node == null
              ? CompletableFuture.completedFuture(away(cluster.lastProblem()))
              : cluster
                  .connections()
                  .ask(node, request)
                  .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .exceptionally(failure -> lost(node, failure));
      return answer.whenComplete((reply, failure) -> heard(node, askedNanos, reply));
    }

    /// A node that is gone, or does not answer, is asked no more.
    private synchronized Reply lost(HostPort node, Throwable failure) {
      if (node.equals(other)) {
        other = null;
      }
      return away(String.valueOf(failure.getMessage()));
    }

    private synchronized @Nullable HostPort node() {
      return other == null ? cluster.anyNode() : other;
    }

    private synchronized void heard(@Nullable HostPort node, long askedNanos, Reply reply) {
      if (!isAway(reply)) {
        if (isLogged) {
          LOG.atInfo()
              .addKeyValue("group", groupId)
              .addKeyValue("peer", node)
              .log("the group's coordinator answers again");
        }
        awaySinceNanos = null;
        isLogged = false;
        return;
      }
      if (awaySinceNanos == null) {
        awaySinceNanos = askedNanos;
      }
      // What was asked before the last change of nodes is no reason for another one.
      if (System.nanoTime() - awaySinceNanos > timeout.toNanos() && Objects.equals(node, node())) {
        if (!isLogged) {
          LOG.atWarn()
              .addKeyValue("group", groupId)
              .addKeyValue("peer", node)
              .addKeyValue("cause", refused(reply).reason())
              .log("no coordinator of the group is found; asking all nodes in turn");
        }
        isLogged = true;
        other = after(node);
      }
    }
  }

  private @Nullable HostPort after(@Nullable HostPort node) {
    List<HostPort> known = new ArrayList<>(cluster.view().nodes().values());
    return known.isEmpty() ? null : known.get((known.indexOf(node) + 1) % known.size());
  }

  private static boolean isAway(Reply reply) {
    return reply instanceof Reply.Failed
        || (reply instanceof Reply.GroupRefused refused
            && refused.error() == GroupError.COORDINATOR_UNAVAILABLE);
  }

  private static Reply away(String message) {
    return new Reply.GroupRefused(GroupError.COORDINATOR_UNAVAILABLE, message);
  }

  private static GroupException refused(Reply reply) {
    if (reply instanceof Reply.GroupRefused refused) {
      return new GroupException(refused.error(), refused.message());
    } else if (reply instanceof Reply.Failed failed) {
      return new GroupException(GroupError.COORDINATOR_UNAVAILABLE, failed.message());
    }
    return new GroupException(GroupError.INTERNAL, "answered by " + reply);
  }
}
