package io.floe.client;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.Membership;
import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.share.Acknowledgement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a share source: a member of its group, and the shell of its [ShareCore]. It outlives
/// the stage, because emitted records may still be acknowledged.
///
/// Events arrive on the threads of the stream, the connections and the node. The core runs under
/// the lock. Its effects run outside it, in order, on one of those threads at a time.
///
/// Thread-safety: any thread; nothing blocks.
final class ShareMember implements StageControl.Member {
  private static final Logger LOG = LoggerFactory.getLogger(ShareMember.class);

  /// The first pause between the heartbeats of a member without partitions. A new group assigns
  /// none until it has stored their state, which takes far less than a heartbeat interval.
  private static final int UNASSIGNED_PAUSE_MILLIS = 20;

  private final Object lock = new Object();
  private final ConsumerSettings<?, ?> settings;
  private final LogClient log;
  private final Subscription.Topics subscription;
  private final Runnable onAvailable;
  private final Consumer<Throwable> onFailed;
  private final GroupMembership membership;
  private final long originNanos = System.nanoTime();
  private final Map<HeldRecord, CompletableFuture<Outcome>> outcomes = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// These two belong to the thread that runs the effects.
  private final Map<ShareCore.Session, ShareRequests> sessions = new HashMap<>();

  private final List<CompletableFuture<?>> closing = new ArrayList<>();

  private @Nullable ShareCore core;
  private boolean isRunningEffects;
  private boolean isDraining;
  private boolean hasJoined;
  private volatile boolean isStopped;
  private int unassignedPauseMillis = UNASSIGNED_PAUSE_MILLIS;

  /// @param onAvailable runs when [#poll] is worth calling again
  /// @param onFailed receives why the source cannot continue
  ShareMember(
      ConsumerSettings<?, ?> settings,
      Subscription.Topics subscription,
      Runnable onAvailable,
      Consumer<Throwable> onFailed) {
    this.settings = settings;
    this.log = settings.log().client();
    this.subscription = subscription;
    this.onAvailable = onAvailable;
    this.onFailed = onFailed;
    this.membership =
        new GroupMembership(
            lock, log, this::heartbeat, settings.group(), subscription, new Changes());
  }

  void start(ShareSettings limits) {
    synchronized (lock) {
      core =
          new ShareCore(
              new ShareCore.Limits(
                  limits.unacknowledgedMax(),
                  settings.bufferBytesMax() / settings.fetchBytesMax(),
                  TimeUnit.NANOSECONDS.convert(limits.processingTimeMax()),
                  TimeUnit.NANOSECONDS.convert(settings.retryBackoff()),
                  TimeUnit.NANOSECONDS.convert(settings.unavailableTimeout())));
    }
    // A pattern needs the topic list, and the group cannot be reached before a node responds.
    log.refreshed()
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                join();
              } else {
                onFailed.accept(ClientErrors.unwrap(failure));
              }
            });
  }

  // ---- the group

  private void join() {
    synchronized (lock) {
      if (isStopped) {
        return;
      }
      hasJoined = true;
    }
    membership.join();
    followLeaders();
  }

  private CompletionStage<Membership> heartbeat(GroupHeartbeat heartbeat) {
    if (heartbeat.memberEpoch() == 0 && Set.of().equals(heartbeat.topics())) {
      // The coordinator would refuse the join for good. This error repeats it with the new topics.
      return CompletableFuture.failedStage(
          new GroupException(GroupError.COORDINATOR_UNAVAILABLE, "no topic matches the pattern"));
    }
    return log.shareHeartbeat(heartbeat).thenApply(this::hastened);
  }

  private Membership hastened(Membership response) {
    synchronized (lock) {
      Set<?> assignment = response.assignment();
      if (assignment == null ? !membership.owned().isEmpty() : !assignment.isEmpty()) {
        unassignedPauseMillis = UNASSIGNED_PAUSE_MILLIS;
        return response;
      }
      int pauseMillis = Math.min(unassignedPauseMillis, response.heartbeatIntervalMillis());
      unassignedPauseMillis = pauseMillis + pauseMillis / 2;
      return new Membership(
          response.memberId(), response.memberEpoch(), pauseMillis, response.assignment());
    }
  }

  /// Locks belong to sessions, so a member gives up a partition at once and keeps its records.
  private final class Changes implements GroupMembership.Listener {
    @Override
    public void onAssigned(List<OwnedPartition> partitions) {}

    @Override
    public boolean onRevoked(GroupSession.Revoked revoked) {
      return false;
    }

    @Override
    public void onUnread(Set<TopicPartition> partitions) {
      membership.released(partitions);
    }

    @Override
    public void onHeartbeat() {
      step(ShareMember.this::route);
      checkMissingTopics();
    }

    @Override
    public void onFailed(Throwable cause) {
      onFailed.accept(cause);
    }

    @Override
    public void onLeft() {}
  }

  /// A topic also leaves the metadata when the client may no longer see it.
  private void checkMissingTopics() {
    TopicsSnapshot topics = log.topics();
    List<String> missing;
    synchronized (lock) {
      missing =
          membership.owned().stream()
              .map(partition -> partition.name.topic())
              .filter(topic -> topics.topic(topic) == null && subscription.topics().contains(topic))
              .distinct()
              .toList();
    }
    if (!missing.isEmpty()) {
      log.refreshed(missing)
          .whenComplete(
              (done, failure) -> {
                ClientSecurityException denial = ClientErrors.refusal(failure);
                if (denial != null) {
                  onFailed.accept(denial);
                }
                step(this::route);
              });
    }
  }

  /// A leader that has died ends no wait, so the metadata is also checked on a timer.
  private void followLeaders() {
    if (!isStopped) {
      step(this::route);
      ClientThreads.runAfter(settings.partitionRefreshInterval(), this::followLeaders);
    }
  }

  private void route(ShareCore core, long nowNanos) {
    TopicsSnapshot topics = log.topics();
    List<ShareCore.Route> routes = new ArrayList<>();
    for (OwnedPartition partition : membership.owned()) {
      TopicInfo topic = topics.topic(partition.name.topic());
      if (topic != null) {
        PartitionId id = new PartitionId(topic.id(), partition.name.partition());
        routes.add(new ShareCore.Route(id, partition.name, log.shareLeader(id)));
      }
    }
    core.route(routes, nowNanos);
  }

  // ---- the stream

  /// The next record, or null.
  ShareCore.@Nullable Buffered poll() {
    ShareCore.Buffered next;
    synchronized (lock) {
      next = Objects.requireNonNull(core).poll(nowNanos());
    }
    runEffects();
    return next;
  }

  void acknowledge(
      HeldRecord record, Acknowledgement.Type decision, CompletableFuture<Outcome> outcome) {
    outcomes.put(record, outcome);
    step((core, now) -> core.acknowledge(record, decision, now));
  }

  void rejectUndecodable(HeldRecord record, ConsumerException.Undecodable cause) {
    LOG.atWarn()
        .addKeyValue("group", settings.group().groupId())
        .addKeyValue("cause", cause.getMessage())
        .log("a record that cannot be decoded is rejected");
    step((core, now) -> core.acknowledge(record, Acknowledgement.Type.REJECT, now));
  }

  /// The stage emits no more.
  void stageEnded() {
    boolean hasTimeout;
    synchronized (lock) {
      isStopped = true;
      hasTimeout = !isDraining;
      if (core == null) {
        ended.complete(null);
      }
    }
    step(ShareCore::stop);
    if (hasTimeout) {
      shutdownAfterStopTimeout();
    }
  }

  @Override
  public void draining() {
    synchronized (lock) {
      isDraining = true;
    }
  }

  @Override
  public void shutdownAfterStopTimeout() {
    ClientThreads.runAfter(settings.group().stopTimeout(), this::shutdown);
  }

  @Override
  public void shutdown() {
    isStopped = true;
    step(ShareCore::shutdown);
  }

  /// Completes when the sessions are closed and the member has left.
  CompletionStage<Void> ended() {
    return ended;
  }

  // ---- the core

  private long nowNanos() {
    return System.nanoTime() - originNanos;
  }

  private void step(ShareRequests.Event event) {
    synchronized (lock) {
      if (core != null) {
        event.apply(core, nowNanos());
      }
    }
    runEffects();
  }

  private void runEffects() {
    boolean isRunner = false;
    while (true) {
      ShareCore.Effect effect;
      synchronized (lock) {
        if (core == null || (isRunningEffects && !isRunner)) {
          return;
        }
        effect = core.nextEffect();
        isRunningEffects = effect != null;
      }
      if (effect == null) {
        return;
      }
      isRunner = true;
      try {
        run(effect);
      } catch (RuntimeException e) {
        onFailed.accept(e);
      }
    }
  }

  private void run(ShareCore.Effect effect) {
    if (effect instanceof ShareCore.Open open) {
      ShareRequests requests =
          new ShareRequests(open.session(), settings.fetchBytesMax(), new Responses());
      sessions.put(open.session(), requests);
      requests.open(settings.group().groupId(), membership.memberId());
    } else if (effect instanceof ShareCore.Fetch fetch) {
      requests(fetch.session()).fetch(fetch);
    } else if (effect instanceof ShareCore.Await await) {
      requests(await.session()).await(await);
    } else if (effect instanceof ShareCore.Acknowledge request) {
      requests(request.locks().session).acknowledge(request);
    } else if (effect instanceof ShareCore.Close close) {
      closing.removeIf(CompletableFuture::isDone);
      closing.add(requests(close.session()).close());
      sessions.remove(close.session());
    } else if (effect instanceof ShareCore.TickAt tick) {
      // The timer has whole milliseconds, and must not be early.
      ClientThreads.runAfter(Duration.ofNanos(tick.nanos() - nowNanos()).plusMillis(1), this::tick);
    } else if (effect instanceof ShareCore.Available) {
      onAvailable.run();
    } else if (effect instanceof ShareCore.Resolved resolved) {
      CompletableFuture<Outcome> outcome = outcomes.remove(resolved.record());
      if (outcome != null) {
        outcome.complete(resolved.outcome());
      }
    } else if (effect instanceof ShareCore.Expired expired) {
      LOG.atWarn()
          .addKeyValue("group", settings.group().groupId())
          .addKeyValue("topic", expired.partition().topic())
          .addKeyValue("partition", expired.partition().partition())
          .log("the locks of {} records expired before their acknowledgement", expired.records());
    } else if (effect instanceof ShareCore.Unavailable failed) {
      onFailed.accept(new ConsumerException.Unavailable(failed.partition(), -1, failed.cause()));
    } else if (effect instanceof ShareCore.Finished) {
      var unused =
          CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new))
              .whenComplete((done, failure) -> leave());
    } else {
      throw Exhaustive.unhandled(ShareCore.Effect.class, effect);
    }
  }

  private ShareRequests requests(ShareCore.Session session) {
    return Objects.requireNonNull(sessions.get(session));
  }

  private void tick() {
    step(
        (core, now) -> {
          route(core, now);
          core.tick(now);
        });
  }

  private void leave() {
    boolean isMember;
    synchronized (lock) {
      isMember = hasJoined;
    }
    if (isMember) {
      membership.leave();
      var unused = membership.ended().thenRun(() -> ended.complete(null));
    } else {
      ended.complete(null);
    }
  }

  private final class Responses implements ShareRequests.Listener {
    @Override
    public void onEvent(ShareRequests.Event event) {
      step(event);
    }

    @Override
    public void onFatal(RuntimeException cause, List<HeldRecord> refused) {
      onFailed.accept(cause);
      for (HeldRecord record : refused) {
        CompletableFuture<Outcome> outcome = outcomes.remove(record);
        if (outcome != null) {
          outcome.completeExceptionally(cause);
        }
      }
    }

    @Override
    public void onMisrouted() {
      log.misrouted();
    }
  }
}
