package io.floe.client;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/// Sends a session's offset commits, one request at a time, because two requests in flight could be
/// reordered. Commits that arrive in the meantime are merged into the next request.
///
/// Thread-safety: any thread; the session's lock guards all state.
final class CommitQueue {
  private record Commit(
      Map<OwnedPartition, CommittedOffset> offsets, CompletableFuture<Done> done) {}

  private final Object lock;
  private final LogClient log;
  private final GroupOptions options;
  private final GroupMembership membership;
  private final Runnable onCompleted;
  private final List<Commit> queued = new ArrayList<>();
  private List<Commit> inFlight = List.of();

  /// @param onCompleted runs after each accepted commit has succeeded, failed or timed out
  CommitQueue(
      Object lock,
      LogClient log,
      GroupOptions options,
      GroupMembership membership,
      Runnable onCompleted) {
    this.lock = lock;
    this.log = log;
    this.options = options;
    this.membership = membership;
    this.onCompleted = onCompleted;
  }

  CompletableFuture<Done> commit(Map<OwnedPartition, CommittedOffset> offsets) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    synchronized (lock) {
      if (membership.hasLeft()) {
        return CompletableFuture.failedFuture(
            new GroupException(
                GroupError.UNKNOWN_MEMBER, "the source was shut down before this commit"));
      }
      queued.add(new Commit(offsets, done));
    }
    var unused =
        done.orTimeout(options.commitTimeout().toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((ok, failure) -> onCompleted.run());
    sendNext();
    return done;
  }

  /// Commits past markers and aborted records that directly follow the committed offset. A failure
  /// loses nothing, so nobody waits for the result.
  void advance(OwnedPartition partition) {
    CommittedOffset advanced = partition.advancedCommit();
    if (advanced != null) {
      var unused = commit(Map.of(partition, advanced));
    }
  }

  /// The caller holds the lock.
  boolean isIdle() {
    return queued.isEmpty() && inFlight.isEmpty();
  }

  /// Completes when every commit that is queued or in flight now has succeeded or failed.
  CompletableFuture<Void> pending() {
    List<CompletableFuture<Done>> pending = new ArrayList<>();
    synchronized (lock) {
      inFlight.forEach(commit -> pending.add(commit.done()));
      queued.forEach(commit -> pending.add(commit.done()));
    }
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
  }

  void failQueued() {
    List<Commit> commits;
    synchronized (lock) {
      commits = takeQueued();
    }
    fail(commits, new GroupException(GroupError.UNKNOWN_MEMBER, "the source has left the group"));
  }

  void sendNext() {
    OffsetCommit request = null;
    List<Commit> commits;
    Map<OwnedPartition, CommittedOffset> latest;
    synchronized (lock) {
      if (!inFlight.isEmpty() || queued.isEmpty() || membership.isRejoining()) {
        return;
      }
      commits = takeQueued();
      latest = latestOffsets(commits);
      if (!latest.isEmpty()) {
        TreeMap<GroupPartition, CommittedOffset> offsets = new TreeMap<>();
        latest.forEach((partition, offset) -> offsets.put(partition.id, offset));
        inFlight = commits;
        request = new OffsetCommit(options.groupId(), membership.member(), offsets);
      }
    }
    if (request == null) {
      // Every offset is committed already, or its partition has a new owner, which starts at the
      // previous commit.
      succeed(commits);
      return;
    }
    log.groups()
        .commit(LogClient.CALLER, request)
        .whenComplete((result, failure) -> onResponse(commits, latest, result, failure));
  }

  private List<Commit> takeQueued() {
    List<Commit> commits = List.copyOf(queued);
    queued.clear();
    return commits;
  }

  private static Map<OwnedPartition, CommittedOffset> latestOffsets(List<Commit> commits) {
    Map<OwnedPartition, CommittedOffset> latest = new LinkedHashMap<>();
    for (Commit commit : commits) {
      commit
          .offsets()
          .forEach(
              (partition, requested) -> {
                CommittedOffset offset = partition.pastSkipped(requested);
                if (partition.shouldCommit(offset.offset()) && !commit.done().isDone()) {
                  latest.merge(partition, offset, (a, b) -> a.offset() > b.offset() ? a : b);
                }
              });
    }
    return latest;
  }

  private void onResponse(
      List<Commit> commits,
      Map<OwnedPartition, CommittedOffset> offsets,
      @Nullable CommitResult result,
      @Nullable Throwable failure) {
    GroupException refusal = result == null ? GroupRequests.refusal(failure) : firstRefusal(result);
    List<MemberCore.Effect> effects = List.of();
    boolean isRetried = false;
    synchronized (lock) {
      inFlight = List.of();
      if (refusal == null) {
        offsets.forEach(OwnedPartition::committed);
      } else if (membership.isFencedBy(refusal.error())) {
        effects = membership.fenced();
        isRetried = true;
      } else {
        isRetried = refusal.error().isRetriable();
      }
      if (isRetried) {
        queued.addAll(0, commits);
      }
    }
    membership.execute(effects);
    if (isRetried) {
      ClientThreads.runAfter(ClientThreads.RETRY_BACKOFF, this::sendNext);
      return;
    }
    if (refusal == null) {
      offsets.keySet().forEach(this::advance);
      succeed(commits);
    } else {
      fail(
          commits,
          Objects.<RuntimeException>requireNonNullElse(ClientErrors.refusal(failure), refusal));
    }
    sendNext();
  }

  /// Ignores deleted partitions, which need no offset.
  private static @Nullable GroupException firstRefusal(CommitResult result) {
    for (GroupError error : result.refused().values()) {
      if (error != GroupError.UNKNOWN_PARTITION) {
        return new GroupException(error, "the commit was refused for " + result);
      }
    }
    return null;
  }

  private static void succeed(List<Commit> commits) {
    commits.forEach(commit -> commit.done().complete(Done.getInstance()));
  }

  private static void fail(List<Commit> commits, RuntimeException cause) {
    commits.forEach(commit -> commit.done().completeExceptionally(cause));
  }
}
