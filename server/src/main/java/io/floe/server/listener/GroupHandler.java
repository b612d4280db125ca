package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.Groups;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Hands what clients ask of groups to the node's groups.
///
/// Thread-safety: stateless.
final class GroupHandler {
  private final Caller caller;
  private final RequestAccess access;
  private final Groups groups;

  GroupHandler(Caller caller, RequestAccess access, Groups groups) {
    this.access = access;
    this.caller = caller;
    this.groups = groups;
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
    return cause instanceof GroupException refused
        ? new Reply.GroupRefused(refused.error(), refused.reason())
        : new Reply.GroupRefused(GroupError.INTERNAL, String.valueOf(cause));
  }
}
