package io.floe.api.wire;

import io.floe.api.Caller;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.PartitionLog;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareSession;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The share sessions of one client on a node. It answers the [Request.Share] requests of a native
/// connection, and those of a stream in the node's process.
///
/// Thread-safety: any thread; nothing blocks. The node is never called with the lock held.
public final class ShareSessions implements AutoCloseable {
  /// Far below the node's limit, so that one connection cannot use that up.
  public static final int SESSIONS_MAX = 256;

  private record WaitKey(int session, PartitionId partition) {}

  private final ShareGroups groups;
  private final Caller caller;
  private final int awaitsMax;
  private final int fetchBytesMax;
  private final Object lock = new Object();
  private final Map<Integer, ShareSession> sessions = new HashMap<>();
  private final Map<WaitKey, CompletableFuture<Reply>> waits = new HashMap<>();
  private int lastNumber;
  private boolean isClosed;

  public ShareSessions(ShareGroups groups, Caller caller, int awaitsMax, int fetchBytesMax) {
    this.groups = groups;
    this.caller = caller;
    this.awaitsMax = awaitsMax;
    this.fetchBytesMax = fetchBytesMax;
  }

  /// Starts a request. Acknowledgements take effect in the order of the calls.
  ///
  /// @param onReply called once, on any thread; must not block
  public void handle(Request.Share request, Consumer<Reply> onReply) {
    CompletionStage<Reply> reply;
    try {
      reply = start(request);
    } catch (ShareException | AccessDeniedException e) {
      reply = CompletableFuture.failedStage(e);
    }
    reply.exceptionally(ShareSessions::refusal).thenAccept(onReply);
  }

  private CompletionStage<Reply> start(Request.Share request) {
    if (request instanceof Request.ShareOpen open) {
      return CompletableFuture.completedStage(new Reply.ShareOpened(open(open)));
    } else if (request instanceof Request.ShareFetch fetch) {
      ShareSession session = session(fetch.session());
      int bytesMax = Math.max(1, Math.min(fetch.bytesMax(), fetchBytesMax));
      return session
          .acquire(fetch.partition(), fetch.recordsMax(), /* completesBatch= */ false, bytesMax)
          .thenApply(records -> new Reply.Acquired(session.lockMillis(), records));
    } else if (request instanceof Request.ShareAwait await) {
      return await(await);
    } else if (request instanceof Request.ShareAcknowledge acknowledge) {
      ShareSession session = session(acknowledge.session());
      return session
          .acknowledge(acknowledge.partition(), acknowledge.acknowledgements())
          .thenApply(committed -> new Reply.Acknowledged(session.lockMillis()));
    } else if (request instanceof Request.ShareClose close) {
      close(close.session());
      return CompletableFuture.completedStage(new Reply.Pong());
    }
    throw Exhaustive.unhandled(Request.Share.class, request);
  }

  private static Reply refusal(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof AccessDeniedException) {
      return new Reply.Denied(Reply.Denial.ACCESS, String.valueOf(cause.getMessage()));
    }
    return cause instanceof ShareException refused
        ? new Reply.ShareRefused(refused.error(), String.valueOf(refused.getMessage()))
        : new Reply.ShareRefused(ShareError.OUTCOME_UNKNOWN, cause.toString());
  }

  private int open(Request.ShareOpen open) {
    ShareSession session = groups.open(caller, open.groupId(), open.memberId());
    synchronized (lock) {
      if (!isClosed && sessions.size() < SESSIONS_MAX) {
        do {
          lastNumber++;
        } while (sessions.putIfAbsent(lastNumber, session) != null);
        return lastNumber;
      }
    }
    session.close();
    throw new ShareException(
        ShareError.SESSION_LIMIT,
        "a connection may have %d share sessions: give further sources another ClientLog"
            .formatted(SESSIONS_MAX));
  }

  private ShareSession session(int number) {
    synchronized (lock) {
      ShareSession session = sessions.get(number);
      if (session == null) {
        throw new ShareException(
            ShareError.LOCK_NOT_HELD, "share session " + number + " is not open");
      }
      return session;
    }
  }

  private CompletionStage<Reply> await(Request.ShareAwait await) {
    WaitKey key = new WaitKey(await.session(), await.partition());
    CompletableFuture<Reply> woken = new CompletableFuture<>();
    ShareSession session;
    CompletableFuture<Reply> earlier;
    synchronized (lock) {
      session = session(await.session());
      if (waits.size() >= awaitsMax && !waits.containsKey(key)) {
        throw new ShareException(
            ShareError.SESSION_LIMIT, "the connection waits for " + awaitsMax + " partitions");
      }
      earlier = waits.put(key, woken);
    }
    if (earlier != null) {
      earlier.complete(new Reply.Woken());
    }
    PartitionLog.Wait wait =
        session.await(await.partition(), () -> woken.complete(new Reply.Woken()));
    return woken.whenComplete(
        (reply, neverFails) -> {
          synchronized (lock) {
            waits.remove(key, woken);
          }
          wait.close();
        });
  }

  /// Ends every wait. The fetches that follow find out whether a right was revoked.
  public void wakeAll() {
    wake(key -> true);
  }

  private void wake(Predicate<WaitKey> isOver) {
    List<CompletableFuture<Reply>> over;
    synchronized (lock) {
      over =
          waits.entrySet().stream()
              .filter(wait -> isOver.test(wait.getKey()))
              .map(Map.Entry::getValue)
              .toList();
    }
    over.forEach(wait -> wait.complete(new Reply.Woken()));
  }

  private void close(int number) {
    ShareSession session;
    synchronized (lock) {
      session = sessions.remove(number);
    }
    if (session != null) {
      wake(key -> key.session() == number);
      session.close();
    }
  }

  /// Closes every session, which releases its locks.
  @Override
  public void close() {
    List<Integer> numbers;
    synchronized (lock) {
      isClosed = true;
      numbers = List.copyOf(sessions.keySet());
    }
    numbers.forEach(this::close);
  }
}
