package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.group.GroupError;
import io.floe.api.group.Groups;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The route to the coordinator of one group or transactional id. Requests go to the node that
/// feeds the metadata, which forwards them. If that node finds no coordinator for some seconds, it
/// may be partitioned from it, so the other nodes are tried in turn.
///
/// Thread-safety: any thread; nothing blocks.
final class CoordinatorRoute {
  /// A little longer than the node's own limit.
  private static final long TIMEOUT_SECONDS = Groups.CALL_TIMEOUT_SECONDS + 5;

  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorRoute.class);

  private final RemoteCluster cluster;
  private final Duration timeout;
  private final String kind;
  private final String name;

  /// Used instead of the metadata feed's node.
  private @Nullable HostPort alternative;

  /// When the current series of failed requests began.
  private @Nullable Long unavailableSinceNanos;

  private boolean isLogged;

  /// @param timeout how long a node may find no coordinator before others are asked
  /// @param kind `group` or `transaction`
  CoordinatorRoute(RemoteCluster cluster, Duration timeout, String kind, String name) {
    this.cluster = cluster;
    this.timeout = timeout;
    this.kind = kind;
    this.name = name;
  }

  /// A request that reaches no node gets [Reply.Failed].
  ///
  /// Errors: the future fails with [ClientSecurityException].
  CompletableFuture<Reply> ask(Request request) {
    HostPort node = node();
    ClientSecurityException refusal = cluster.refusal();
    if (node == null && refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    long sentNanos = System.nanoTime();
    CompletableFuture<Reply> response =
        node == null
            ? CompletableFuture.completedFuture(new Reply.Failed(false, cluster.lastError()))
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
      throw ClientErrors.about(kind + " " + name, refusal);
    }
    return new Reply.Failed(false, String.valueOf(failure.getMessage()));
  }

  private synchronized @Nullable HostPort node() {
    return alternative == null ? cluster.anyNode() : alternative;
  }

  private synchronized void onReply(
      @Nullable HostPort node, long sentNanos, @Nullable Reply reply) {
    String cause = whyUnavailable(reply);
    if (cause == null) {
      if (isLogged) {
        LOG.atInfo()
            .addKeyValue(kind, name)
            .addKeyValue("peer", node)
            .log("the {} coordinator is available again", kind);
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
            .addKeyValue(kind, name)
            .addKeyValue("peer", node)
            .addKeyValue("cause", cause)
            .log("the {} coordinator is unavailable; trying each node in turn", kind);
      }
      isLogged = true;
      alternative = after(node);
    }
  }

  private @Nullable HostPort after(@Nullable HostPort node) {
    List<HostPort> known = new ArrayList<>(cluster.view().nodes().values());
    return known.isEmpty() ? null : known.get((known.indexOf(node) + 1) % known.size());
  }

  /// Null if a coordinator has answered.
  private static @Nullable String whyUnavailable(@Nullable Reply reply) {
    if (reply instanceof Reply.Failed failed) {
      return failed.message();
    } else if (reply instanceof Reply.GroupRefused refused
        && refused.error() == GroupError.COORDINATOR_UNAVAILABLE) {
      return refused.message();
    } else if (reply instanceof Reply.TransactionRefused refused
        && refused.error() == TransactionError.COORDINATOR_NOT_AVAILABLE) {
      return refused.message();
    }
    return null;
  }
}
