package io.floe.client;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.model.Exhaustive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/// A source's membership of a group: sends the heartbeats that [MemberCore] asks for, and tracks
/// the partitions that the source owns.
///
/// A source with a manual assignment only commits. It has no core and owns whatever it reads.
///
/// Thread-safety: any thread; the session's lock guards all state.
final class GroupMembership {
  /// How long to wait for the coordinator to acknowledge a leave.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  /// Receives membership changes. Only [#onRevoked] is called with the lock held.
  interface Listener {
    void onAssigned(List<OwnedPartition> partitions);

    /// Returns false if no stage is left that would call [GroupMembership#released].
    boolean onRevoked(GroupSession.Revoked revoked);

    /// Revoked partitions that no stage reads.
    void onUnread(Set<TopicPartition> partitions);

    /// A heartbeat has completed; the member epoch may have changed.
    void onHeartbeat();

    void onFailed(Throwable cause);

    void onLeft();
  }

  private final Object lock;
  private final LogClient log;
  private final Function<GroupHeartbeat, CompletionStage<Membership>> coordinator;
  private final GroupOptions options;
  private final Subscription.@Nullable Topics subscription;
  private final @Nullable MemberCore core;
  private final Listener listener;
  private final Map<GroupPartition, OwnedPartition> owned = new HashMap<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  /// Identifies the one heartbeat timer that is still valid.
  private int heartbeatTimer;

  /// Why the last heartbeat failed, if it was for security.
  private volatile @Nullable ClientSecurityException denial;

  GroupMembership(
      Object lock,
      LogClient log,
      Function<GroupHeartbeat, CompletionStage<Membership>> coordinator,
      GroupOptions options,
      Subscription.@Nullable Topics subscription,
      Listener listener) {
    this.lock = lock;
    this.log = log;
    this.coordinator = coordinator;
    this.options = options;
    this.subscription = subscription;
    this.listener = listener;
    this.core =
        subscription == null
            ? null
            : new MemberCore(options, UUID.randomUUID().toString(), new TreeSet<>());
  }

  /// Only a member with a subscription has one.
  String memberId() {
    return Objects.requireNonNull(core).memberId();
  }

  /// Completes when the member has left.
  CompletableFuture<Done> ended() {
    return ended;
  }

  void join() {
    heartbeat(0);
  }

  void leave() {
    if (core == null) {
      ended.complete(Done.getInstance());
      return;
    }
    ClientThreads.runAfter(LEAVE_TIMEOUT, () -> ended.complete(Done.getInstance()));
    List<MemberCore.Effect> effects;
    synchronized (lock) {
      effects = core.leave();
    }
    execute(effects);
  }

  OwnedPartition partition(TopicPartition name) {
    synchronized (lock) {
      GroupPartition id = new GroupPartition(name.topic(), name.partition());
      OwnedPartition found = owned.get(id);
      if (found == null) {
        found = new OwnedPartition(name);
        if (core == null) {
          owned.put(id, found);
        } else {
          // The partition was lost, and the stage has not processed that event yet.
          found.disown();
        }
      }
      return found;
    }
  }

  /// Gives revoked partitions back to the group.
  void released(Set<TopicPartition> names) {
    List<MemberCore.Effect> effects;
    synchronized (lock) {
      TreeSet<GroupPartition> ids = new TreeSet<>();
      for (TopicPartition name : names) {
        GroupPartition id = new GroupPartition(name.topic(), name.partition());
        OwnedPartition partition = owned.get(id);
        if (partition != null && !partition.isRevoked()) {
          // It was lost and assigned again in the meantime.
          continue;
        }
        ids.add(id);
        if (partition != null) {
          owned.remove(id);
          partition.disown();
        }
      }
      effects = core == null ? List.of() : core.released(ids);
    }
    execute(effects);
  }

  // ---- the caller holds the lock

  Collection<OwnedPartition> owned() {
    return owned.values();
  }

  boolean hasLeft() {
    return core == null ? ended.isDone() : core.hasLeft();
  }

  /// Whether the member owns partitions but has no epoch to commit with.
  boolean isRejoining() {
    return core != null && core.epoch() == 0 && !owned.isEmpty();
  }

  /// The identity to commit with; null for a manual assignment.
  @Nullable GroupMember member() {
    return core == null
        ? null
        : new GroupMember(core.memberId(), core.epoch(), options.instanceId());
  }

  /// Whether a commit's error means that the member must rejoin.
  boolean isFencedBy(GroupError error) {
    return core != null && MemberCore.requiresRejoin(error);
  }

  /// Starts to rejoin. The caller passes the result to [#execute] after releasing the lock.
  List<MemberCore.Effect> fenced() {
    return core == null ? List.of() : core.fenced();
  }

  // ---- effects

  void execute(List<MemberCore.Effect> effects) {
    for (MemberCore.Effect effect : effects) {
      if (effect instanceof MemberCore.Send send) {
        coordinator.apply(send.heartbeat()).whenComplete(this::onResponse);
      } else if (effect instanceof MemberCore.HeartbeatAfter after) {
        heartbeatAfter(after.millis());
      } else if (effect instanceof MemberCore.Assign assign) {
        assign(assign.partitions());
      } else if (effect instanceof MemberCore.Revoke revoke) {
        revoke(revoke.partitions(), false);
      } else if (effect instanceof MemberCore.Lost lost) {
        revoke(lost.partitions(), true);
      } else if (effect instanceof MemberCore.Fail fail) {
        ClientSecurityException cause = denial;
        listener.onFailed(cause == null ? new GroupException(fail.error(), fail.message()) : cause);
      } else if (effect instanceof MemberCore.Left) {
        listener.onLeft();
        ended.complete(Done.getInstance());
      } else {
        throw Exhaustive.unhandled(MemberCore.Effect.class, effect);
      }
    }
  }

  private void heartbeat(int timer) {
    List<MemberCore.Effect> effects = List.of();
    synchronized (lock) {
      if (core != null && subscription != null && timer == heartbeatTimer) {
        core.subscribe(log.topics().names(subscription));
        effects = core.heartbeat();
      }
    }
    execute(effects);
  }

  private void heartbeatAfter(int millis) {
    int timer;
    synchronized (lock) {
      timer = heartbeatTimer;
    }
    ClientThreads.runAfter(Duration.ofMillis(Math.max(1, millis)), () -> heartbeat(timer));
  }

  private void onResponse(@Nullable Membership response, @Nullable Throwable failure) {
    List<MemberCore.Effect> effects;
    synchronized (lock) {
      if (core == null || core.hasLeft()) {
        return;
      }
      heartbeatTimer++;
      denial = ClientErrors.refusal(failure);
      if (response == null) {
        GroupException refusal = GroupRequests.refusal(failure);
        effects = core.refused(refusal.error(), refusal.reason());
      } else {
        effects = core.answered(response);
      }
    }
    execute(effects);
    listener.onHeartbeat();
  }

  private void assign(SortedSet<GroupPartition> ids) {
    List<OwnedPartition> assigned = new ArrayList<>();
    synchronized (lock) {
      for (GroupPartition id : ids) {
        OwnedPartition partition = new OwnedPartition(new TopicPartition(id.topic(), id.index()));
        owned.put(id, partition);
        assigned.add(partition);
      }
    }
    listener.onAssigned(assigned);
  }

  private void revoke(SortedSet<GroupPartition> ids, boolean isLost) {
    Set<TopicPartition> names = new HashSet<>();
    boolean isDelivered;
    synchronized (lock) {
      for (GroupPartition id : ids) {
        OwnedPartition partition = owned.get(id);
        if (partition != null) {
          names.add(partition.name);
          if (isLost) {
            partition.disown();
            owned.remove(id);
          } else {
            partition.revoke();
          }
        }
      }
      // Under the lock, so that the stage learns of a loss before a commit completes that skipped
      // the lost partitions.
      isDelivered = listener.onRevoked(new GroupSession.Revoked(names, isLost));
    }
    if (!isDelivered && !isLost) {
      listener.onUnread(names);
    }
  }
}
