package io.floe.server.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.Groups;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.Transactions;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes requests on to the group and transaction coordinators.
///
/// Thread-safety: stateless.
final class CoordinatorHandler {
  private final Caller caller;
  private final RequestAccess access;
  private final Groups groups;
  private final LogService node;

  CoordinatorHandler(Caller caller, RequestAccess access, LogService node) {
    this.access = access;
    this.caller = caller;
    this.groups = node.groups();
    this.node = node;
  }

  void commit(Request.Commit commit, Consumer<Reply> answer) {
    answer(commit, groups.commit(caller, commit.commit()), Reply.CommitDone::new, answer);
  }

  void committed(Request.Committed committed, Consumer<Reply> answer) {
    answer(
        committed,
        groups.committed(caller, committed.query()),
        offsets -> new Reply.Committed(new TreeMap<>(offsets)),
        answer);
  }

  void heartbeat(Request.Heartbeat beat, Consumer<Reply> answer) {
    answer(beat, groups.heartbeat(caller, beat.heartbeat()), Reply.Member::new, answer);
  }

  void heartbeat(Request.ShareHeartbeat beat, Consumer<Reply> answer) {
    answer(
        beat, groups.shareGroups().heartbeat(caller, beat.heartbeat()), Reply.Member::new, answer);
  }

  void init(Request.InitTransactions init, Consumer<Reply> answer) {
    answer(
        init,
        node.transactions()
            .initProducer(caller, init.transactionalId(), init.timeoutMillis(), null),
        Reply.NextProducer::new,
        answer);
  }

  void commit(Request.CommitInTransaction commit, Consumer<Reply> answer) {
    answer(
        commit,
        groups.commitInTransaction(
            caller, commit.transactionalId(), commit.producer(), commit.commit()),
        Reply.CommitDone::new,
        answer);
  }

  void end(Request.EndTransaction end, Consumer<Reply> answer) {
    answer(
        end,
        node.transactions()
            .end(
                caller,
                end.transactionalId(),
                end.producer(),
                Transactions.NO_CONNECTION,
                end.isCommit(),
                /* bumpsEpoch= */ true),
        Reply.NextProducer::new,
        answer);
  }

  private <T> void answer(
      Request request, CompletionStage<T> stage, Function<T, Reply> reply, Consumer<Reply> answer) {
    stage.thenApply(reply).exceptionally(failure -> refusal(request, failure)).thenAccept(answer);
  }

  private Reply refusal(Request request, @Nullable Throwable failure) {
    Reply denial = access.denied(request, failure);
    if (denial != null) {
      return denial;
    }
    Throwable cause =
        failure instanceof CompletionException wrapped && wrapped.getCause() != null
            ? wrapped.getCause()
            : failure;
    if (cause instanceof TransactionException refused) {
      return new Reply.TransactionRefused(refused.error(), String.valueOf(refused.getMessage()));
    }
    return cause instanceof GroupException refused
        ? new Reply.GroupRefused(refused.error(), refused.reason())
        : new Reply.GroupRefused(GroupError.INTERNAL, String.valueOf(cause));
  }
}
