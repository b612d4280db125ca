package io.floe.client;

import io.floe.api.group.CommittedOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/// One source's session with a consumer group. It connects the stage to a [GroupMembership], an
/// [OffsetResolver] and a [CommitQueue], and decides when to leave the group.
///
/// The session outlives the stage, because emitted records are committed after the stage has ended.
///
/// Thread-safety: any thread. The parts share one lock, since a commit must see ownership and the
/// member epoch together. The only foreign code called under it is the stage's callback, which just
/// enqueues a message.
final class GroupSession implements StageControl.Member {
  /// What the stage's callback receives.
  sealed interface Event {}

  /// The stage must start reading these partitions.
  ///
  /// @param owned their periods of ownership
  record Assigned(List<AssignedPartition> partitions, List<OwnedPartition> owned)
      implements Event {}

  /// The stage must stop reading these partitions, then call [GroupSession#released].
  ///
  /// @param isLost they have another owner already, and no call is expected
  record Revoked(Set<TopicPartition> partitions, boolean isLost) implements Event {}

  record Failed(Throwable cause) implements Event {}

  /// Returns the application's own next offset for newly assigned partitions.
  interface OffsetsOnAssign
      extends Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> {}

  private final Object lock = new Object();
  private final LogClient log;
  private final GroupOptions options;
  private final GroupMembership membership;
  private final OffsetResolver offsets;
  private final CommitQueue commits;
  private volatile Consumer<Event> stage = event -> {};
  private volatile boolean hasStageEnded;
  private volatile @Nullable TransactionalOffsets transactions;

  /// Covers the inner sources of a partitioned source too.
  private boolean hasEmittedAll;

  private boolean isDraining;
  private boolean isShutdown;

  /// @param subscription null for a session that only commits
  /// @param applicationOffsets take precedence over committed offsets; null for none
  GroupSession(
      LogClient log,
      GroupOptions options,
      Subscription.@Nullable Topics subscription,
      @Nullable OffsetsOnAssign applicationOffsets) {
    this.log = log;
    this.options = options;
    this.membership =
        new GroupMembership(
            lock,
            log,
            beat -> log.groups().heartbeat(LogClient.CALLER, beat),
            options,
            subscription,
            new Changes());
    this.commits = new CommitQueue(lock, log, options, membership, this::leaveIfDone);
    this.offsets =
        new OffsetResolver(
            lock,
            log,
            options.groupId(),
            subscription == null ? StartAt.earliest() : subscription.start(),
            applicationOffsets,
            event -> stage.accept(event),
            () -> hasStageEnded);
  }

  /// Leaves all commits to a transactional flow. Call it once, before [#start].
  TransactionalOffsets commitInTransactions() {
    TransactionalOffsets created =
        new TransactionalOffsets(lock, options, membership, this::leaveIfDone);
    transactions = created;
    return created;
  }

  void start(Consumer<Event> callback) {
    stage = callback;
    // A pattern needs the topic list, and the group cannot be reached before a node responds.
    log.refreshed()
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                membership.join();
              } else {
                callback.accept(new Failed(ClientErrors.unwrap(failure)));
              }
            });
  }

  /// The current ownership of a partition whose records are being emitted.
  OwnedPartition partition(TopicPartition name) {
    return membership.partition(name);
  }

  /// The partitions that the source owns now.
  Set<TopicPartition> assignment() {
    synchronized (lock) {
      return membership.owned().stream().map(each -> each.name).collect(Collectors.toSet());
    }
  }

  CompletableFuture<Done> commit(Map<OwnedPartition, CommittedOffset> nextOffsets) {
    return commits.commit(nextOffsets);
  }

  /// The source has read past markers and aborted records, which need no processing.
  void skipped(TopicPartition name, long from, StartAt.Offset next) {
    OwnedPartition partition = partition(name);
    partition.skipped(from, next);
    commits.advance(partition);
  }

  /// The stage has stopped reading these partitions. They return to the group after the pending
  /// commits; later commits skip them.
  void released(Set<TopicPartition> names) {
    TransactionalOffsets flow = transactions;
    CompletableFuture<Void> committed = flow == null ? commits.pending() : flow.drained(names);
    var unused = committed.whenComplete((done, failure) -> membership.released(names));
  }

  @Override
  public void draining() {
    synchronized (lock) {
      isDraining = true;
    }
  }

  /// The stage receives no more events. Commits of emitted records may still follow.
  ///
  /// @param reads completes when its inner sources have stopped emitting too
  void stageEnded(CompletableFuture<Void> reads) {
    boolean hasTimeout;
    synchronized (lock) {
      hasStageEnded = true;
      hasTimeout = !isDraining;
    }
    var unused =
        reads.whenComplete(
            (done, failure) -> {
              synchronized (lock) {
                hasEmittedAll = true;
              }
              leaveIfDone();
            });
    if (hasTimeout) {
      shutdownAfterStopTimeout();
    }
  }

  @Override
  public void shutdownAfterStopTimeout() {
    ClientThreads.runAfter(options.stopTimeout(), this::shutdown);
  }

  /// Leaves the group after the pending commits.
  @Override
  public void shutdown() {
    synchronized (lock) {
      if (isShutdown) {
        return;
      }
      isShutdown = true;
      hasStageEnded = true;
    }
    var unused = commits.pending().whenComplete((done, failure) -> membership.leave());
  }

  /// Completes when the member has left.
  CompletableFuture<Done> ended() {
    return membership.ended();
  }

  private void leaveIfDone() {
    TransactionalOffsets flow = transactions;
    boolean isDone;
    synchronized (lock) {
      isDone =
          hasEmittedAll
              && commits.isIdle()
              && ((flow != null && flow.hasFlowEnded())
                  || membership.owned().stream().noneMatch(OwnedPartition::hasUncommitted));
    }
    if (isDone) {
      shutdown();
    }
  }

  private final class Changes implements GroupMembership.Listener {
    @Override
    public void onAssigned(List<OwnedPartition> partitions) {
      offsets.resolve(partitions);
    }

    @Override
    public boolean onRevoked(Revoked revoked) {
      if (hasStageEnded) {
        return false;
      }
      stage.accept(revoked);
      return true;
    }

    @Override
    public void onUnread(Set<TopicPartition> partitions) {
      released(partitions);
    }

    @Override
    public void onHeartbeat() {
      commits.sendNext();
    }

    @Override
    public void onFailed(Throwable cause) {
      stage.accept(new Failed(cause));
    }

    @Override
    public void onLeft() {
      commits.failQueued();
    }
  }
}
