package io.floe.client;

import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests of one share session: sends what [ShareCore] asks for, and reports each response to
/// it as an event.
///
/// Thread-safety: any thread; nothing blocks.
final class ShareRequests {
  /// An event for the core.
  @FunctionalInterface
  interface Event {
    void apply(ShareCore core, long nowNanos);
  }

  /// Receives the responses.
  interface Listener {
    void onEvent(Event event);

    /// The source cannot continue. The decisions in `refused` fail with the same cause.
    void onFatal(RuntimeException cause, List<HeldRecord> refused);

    /// A request has not reached the partition's leader.
    void onMisrouted();
  }

  private final ShareCore.Session session;
  private final Listener listener;
  private final int fetchBytesMax;
  private final ShareLeader.Channel channel;
  private final CompletableFuture<@Nullable Integer> opened = new CompletableFuture<>();
  private volatile int number;

  ShareRequests(ShareCore.Session session, int fetchBytesMax, Listener listener) {
    this.session = session;
    this.fetchBytesMax = fetchBytesMax;
    this.listener = listener;
    this.channel = session.leader.connect(cause -> listener.onEvent(ended(session, cause)));
  }

  private static Event ended(ShareCore.Session session, String cause) {
    return (core, now) -> core.sessionEnded(session, cause, now);
  }

  void open(String groupId, String memberId) {
    ask(
        new Request.ShareOpen(groupId, memberId),
        reply -> {
          number = ((Reply.ShareOpened) reply).session();
          opened.complete(number);
          listener.onEvent((core, now) -> core.opened(session, now));
        },
        failure -> {
          opened.complete(null);
          check("group " + groupId, failure);
          listener.onEvent(ended(session, String.valueOf(failure.getMessage())));
        });
  }

  void fetch(ShareCore.Fetch fetch) {
    ShareCore.Route route = fetch.cursor().route;
    ask(
        new Request.ShareFetch(number, route.id(), fetch.recordsMax(), fetchBytesMax),
        reply -> {
          Reply.Acquired acquired = (Reply.Acquired) reply;
          List<FetchedRecord> records = FetchedRecord.of(route.name(), acquired.records());
          long lockNanos = TimeUnit.MILLISECONDS.toNanos(acquired.lockMillis());
          listener.onEvent((core, now) -> core.fetched(fetch, records, lockNanos, now));
        },
        failure -> {
          check(route.name().toString(), failure);
          String cause = String.valueOf(failure.getMessage());
          if (is(failure, ShareError.LOCK_NOT_HELD)) {
            // A fetch needs no lock, so it is the session that the node no longer has.
            listener.onEvent(ended(session, cause));
          }
          boolean areLocksLost = classify(failure) == ShareLocks.Failure.LOCKS_LOST;
          listener.onEvent((core, now) -> core.fetchFailed(fetch, areLocksLost, cause, now));
        });
  }

  void await(ShareCore.Await await) {
    ask(
        new Request.ShareAwait(number, await.cursor().route.id()),
        reply -> listener.onEvent((core, now) -> core.woken(await, false, now)),
        failure -> listener.onEvent((core, now) -> core.woken(await, true, now)));
  }

  void acknowledge(ShareCore.Acknowledge request) {
    ask(
        new Request.ShareAcknowledge(number, request.locks().id, ShareLocks.ranges(request)),
        reply -> {
          long lockNanos = TimeUnit.MILLISECONDS.toNanos(((Reply.Acknowledged) reply).lockMillis());
          listener.onEvent((core, now) -> core.acknowledged(request, lockNanos, now));
        },
        failure -> {
          if (failure instanceof ClientSecurityException denial) {
            listener.onFatal(
                ClientErrors.about(request.locks().name.toString(), denial), request.records());
          }
          listener.onEvent((core, now) -> core.acknowledgeFailed(request, classify(failure), now));
        });
  }

  /// Completes when the node has released the session's locks, or the connection has ended.
  CompletableFuture<?> close() {
    return opened
        .thenCompose(
            open ->
                open == null
                    ? CompletableFuture.<Reply>completedFuture(new Reply.Pong())
                    : channel.ask(new Request.ShareClose(open)))
        .whenComplete((reply, failure) -> channel.close());
  }

  private void ask(Request.Share request, Consumer<Reply> onReply, Consumer<Throwable> onFailure) {
    var unused =
        channel
            .ask(request)
            .thenAccept(
                reply -> {
                  if (reply instanceof Reply.ShareRefused refused) {
                    throw new ShareException(refused.error(), refused.message());
                  } else if (reply instanceof Reply.Failed failed) {
                    throw new ShareException(ShareError.INVALID_REQUEST, failed.message());
                  }
                  onReply.accept(reply);
                })
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    onFailure.accept(ClientErrors.unwrap(failure));
                  }
                });
  }

  /// Fails the source unless another attempt may succeed.
  private void check(String subject, Throwable failure) {
    if (failure instanceof ClientSecurityException denial) {
      listener.onFatal(ClientErrors.about(subject, denial), List.of());
    } else if (failure instanceof ShareException refused) {
      if (refused.error() == ShareError.INVALID_REQUEST
          || refused.error() == ShareError.UNSUPPORTED) {
        listener.onFatal(
            new ShareException(refused.error(), subject + ": " + refused.getMessage()), List.of());
      } else if (classify(refused) == ShareLocks.Failure.LOCKS_LOST) {
        listener.onMisrouted();
      }
    } else if (failure instanceof ConnectionLostException) {
      listener.onMisrouted();
    } else {
      listener.onFatal(
          failure instanceof RuntimeException cause ? cause : new IllegalStateException(failure),
          List.of());
    }
  }

  private static boolean is(Throwable failure, ShareError error) {
    return failure instanceof ShareException refused && refused.error() == error;
  }

  private static ShareLocks.Failure classify(Throwable failure) {
    if (failure instanceof ShareException refused) {
      return switch (refused.error()) {
        // After a reload, a node refuses offsets that it has not delivered as invalid.
        case LOCK_NOT_HELD, INVALID_REQUEST -> ShareLocks.Failure.NOT_HELD;
        case NOT_LEADER, UNKNOWN_PARTITION, NOT_INITIALIZED, UNSUPPORTED ->
            ShareLocks.Failure.LOCKS_LOST;
        case OUTCOME_UNKNOWN, SESSION_LIMIT -> ShareLocks.Failure.UNKNOWN;
      };
    }
    return failure instanceof ConnectionLostException lost && !lost.isSent()
        ? ShareLocks.Failure.LOCKS_LOST
        : ShareLocks.Failure.UNKNOWN;
  }
}
