package io.floe.client;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// A group member's side of KIP-848. Pure: events in, effects out, in order.
///
/// ```
///             start            answered               leave
///   (outside) -----> (joining) --------> (member) ---------------> (leaving) --> (left)
///                        ^                  |  ^ |
///                        |   fenced, unknown|  | | assignment: revoke what is not in it,
///                        +---- lost --------+  +-+ assign what is new, report it in a heartbeat
/// ```
///
/// At most one heartbeat is in flight. A revoked partition counts as owned until the reader has
/// released it. If it is assigned again in the meantime, reading restarts after the release.
///
/// Thread-safety: none.
final class MemberCore {
  /// Backoff after a retriable error.
  static final int RETRY_MILLIS = 200;

  /// How long to wait for an instance id that is in use. Slightly above the session timeout of 45
  /// s, for which a killed member's session lives on.
  static final int IN_USE_MILLIS_MAX = 50_000;

  sealed interface Effect {}

  record Send(GroupHeartbeat heartbeat) implements Effect {}

  /// Call [#heartbeat] after this delay, unless a heartbeat completes first.
  record HeartbeatAfter(int millis) implements Effect {}

  /// Start reading.
  record Assign(SortedSet<GroupPartition> partitions) implements Effect {}

  /// Stop reading, then call [#released].
  record Revoke(SortedSet<GroupPartition> partitions) implements Effect {}

  /// Stop reading; other members own these partitions already.
  record Lost(SortedSet<GroupPartition> partitions) implements Effect {}

  record Fail(GroupError error, String message) implements Effect {}

  /// The final effect.
  record Left() implements Effect {}

  private final GroupOptions options;
  private final String memberId;
  private SortedSet<String> topics;
  private final TreeSet<GroupPartition> reading = new TreeSet<>();
  private final TreeSet<GroupPartition> revoking = new TreeSet<>();
  private SortedSet<GroupPartition> target = new TreeSet<>();
  private int epoch;
  private boolean isInFlight;

  /// Total backoff since the instance id was found in use.
  private int inUseMillis;

  private boolean hasOwnershipChanged;

  /// Set when the subscription changed or a response may have been lost. The coordinator repeats an
  /// assignment only in response to a heartbeat with all fields.
  private boolean needsFullHeartbeat;

  private boolean isLeaving;
  private boolean hasSentLeave;
  private boolean hasLeft;

  MemberCore(GroupOptions options, String memberId, SortedSet<String> topics) {
    this.options = options;
    this.memberId = memberId;
    this.topics = new TreeSet<>(topics);
  }

  String memberId() {
    return memberId;
  }

  /// The epoch from the latest response; 0 before the member has joined.
  int epoch() {
    return epoch;
  }

  boolean hasLeft() {
    return hasLeft;
  }

  /// Sets the subscription for the next heartbeat.
  void subscribe(SortedSet<String> names) {
    if (!topics.equals(names)) {
      topics = new TreeSet<>(names);
      needsFullHeartbeat = true;
    }
  }

  /// Sends the first heartbeat, or the next one that is due.
  List<Effect> heartbeat() {
    List<Effect> effects = new ArrayList<>();
    send(effects);
    return effects;
  }

  private void send(List<Effect> effects) {
    if (isInFlight || hasLeft) {
      return;
    }
    if (isLeaving) {
      isInFlight = true;
      hasSentLeave = true;
      effects.add(new Send(leaveHeartbeat()));
      return;
    }
    GroupHeartbeat heartbeat;
    if (epoch == 0) {
      heartbeat =
          GroupHeartbeat.join(
              options.groupId(),
              memberId,
              topics,
              Math.toIntExact(options.rebalanceTimeout().toMillis()));
      if (options.assignor() != null) {
        heartbeat = heartbeat.with(options.assignor());
      }
    } else {
      TreeSet<GroupPartition> owned = new TreeSet<>(reading);
      owned.addAll(revoking);
      heartbeat =
          needsFullHeartbeat
              ? new GroupHeartbeat(
                  options.groupId(),
                  memberId,
                  epoch,
                  null,
                  null,
                  Math.toIntExact(options.rebalanceTimeout().toMillis()),
                  topics,
                  options.assignor(),
                  owned)
              : GroupHeartbeat.beat(
                  options.groupId(), memberId, epoch, hasOwnershipChanged ? owned : null);
    }
    isInFlight = true;
    hasOwnershipChanged = false;
    needsFullHeartbeat = false;
    effects.add(new Send(withInstanceId(heartbeat)));
  }

  private GroupHeartbeat leaveHeartbeat() {
    String instance = options.instanceId();
    return instance == null
        ? GroupHeartbeat.leave(options.groupId(), memberId)
        : GroupHeartbeat.leaveForAWhile(options.groupId(), memberId, instance);
  }

  private GroupHeartbeat withInstanceId(GroupHeartbeat heartbeat) {
    return options.instanceId() == null ? heartbeat : heartbeat.as(options.instanceId());
  }

  List<Effect> answered(Membership response) {
    List<Effect> effects = new ArrayList<>();
    isInFlight = false;
    inUseMillis = 0;
    if (hasSentLeave) {
      left(effects);
      return effects;
    }
    epoch = response.memberEpoch();
    SortedSet<GroupPartition> assignment = response.assignment();
    if (assignment != null) {
      target = assignment;
      TreeSet<GroupPartition> revoked = new TreeSet<>(reading);
      revoked.removeAll(target);
      if (!revoked.isEmpty()) {
        reading.removeAll(revoked);
        revoking.addAll(revoked);
        effects.add(new Revoke(revoked));
      }
      assignAdded(effects);
    }
    if (isLeaving || hasOwnershipChanged) {
      send(effects);
    } else {
      effects.add(new HeartbeatAfter(response.heartbeatIntervalMillis()));
    }
    return effects;
  }

  private void assignAdded(List<Effect> effects) {
    TreeSet<GroupPartition> added = new TreeSet<>(target);
    added.removeAll(reading);
    added.removeAll(revoking);
    if (!added.isEmpty() && !isLeaving) {
      reading.addAll(added);
      hasOwnershipChanged = true;
      effects.add(new Assign(added));
    }
  }

  List<Effect> refused(GroupError error, String message) {
    List<Effect> effects = new ArrayList<>();
    isInFlight = false;
    if (hasSentLeave) {
      // The member was removed already, or its session will time out.
      left(effects);
      return effects;
    }
    boolean isJoinRefused = epoch == 0 && error == GroupError.GROUP_NOT_FOUND;
    if (requiresRejoin(error) && !isJoinRefused) {
      lose(effects);
      epoch = 0;
      send(effects);
    } else if (error.isRetriable() || waitsForInstanceId(error)) {
      // The request may have been lost too.
      needsFullHeartbeat = true;
      if (isLeaving) {
        send(effects);
      } else {
        effects.add(new HeartbeatAfter(RETRY_MILLIS));
      }
    } else {
      lose(effects);
      hasLeft = true;
      effects.add(new Fail(error, message));
      effects.add(new Left());
    }
    return effects;
  }

  /// Whether to retry because the instance id is in use, most likely by this member's session from
  /// before a restart.
  private boolean waitsForInstanceId(GroupError error) {
    if (error == GroupError.INSTANCE_ID_IN_USE) {
      inUseMillis += RETRY_MILLIS;
      return inUseMillis <= IN_USE_MILLIS_MAX;
    }
    return false;
  }

  /// Whether a member must rejoin after this error. `GROUP_NOT_FOUND` means that classic Kafka
  /// consumers have converted the group; a join converts it back.
  static boolean requiresRejoin(GroupError error) {
    return error == GroupError.FENCED_EPOCH
        || error == GroupError.UNKNOWN_MEMBER
        || error == GroupError.GROUP_NOT_FOUND;
  }

  /// A commit found that the coordinator no longer knows this member.
  List<Effect> fenced() {
    List<Effect> effects = new ArrayList<>();
    if (epoch != 0 && !isLeaving && !hasLeft) {
      lose(effects);
      epoch = 0;
      send(effects);
    }
    return effects;
  }

  private void lose(List<Effect> effects) {
    TreeSet<GroupPartition> lost = new TreeSet<>(reading);
    lost.addAll(revoking);
    reading.clear();
    revoking.clear();
    target = new TreeSet<>();
    hasOwnershipChanged = false;
    if (!lost.isEmpty()) {
      effects.add(new Lost(lost));
    }
  }

  /// The reader has stopped reading these revoked partitions.
  List<Effect> released(SortedSet<GroupPartition> partitions) {
    List<Effect> effects = new ArrayList<>();
    if (revoking.removeAll(partitions) && !hasLeft) {
      hasOwnershipChanged = true;
      assignAdded(effects);
      send(effects);
    }
    return effects;
  }

  List<Effect> leave() {
    List<Effect> effects = new ArrayList<>();
    if (!isLeaving) {
      isLeaving = true;
      send(effects);
    }
    return effects;
  }

  private void left(List<Effect> effects) {
    hasLeft = true;
    effects.add(new Left());
  }
}
