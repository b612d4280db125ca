package io.floe.client.internal.group;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.client.GroupOptions;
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
///                        +---- lost --------+  +-+ begin what is new; say so in the next beat
/// ```
///
/// At most one heartbeat is under way. A partition that is being given up counts as owned until the
/// reader has let go of it; when it comes back meanwhile, it is begun anew after that.
///
/// Thread-safety: none.
final class MemberCore {
  /// After a refusal that may pass.
  static final int RETRY_MILLIS = 200;

  /// How long another session may have the instance id: a little more than the session timeout of
  /// 45 s, which a member that was killed before it came back leaves behind.
  static final int IN_USE_MILLIS_MAX = 50_000;

  /// What is to be done.
  sealed interface Effect {}

  record Send(GroupHeartbeat heartbeat) implements Effect {}

  /// Beat again then, unless a beat was sent before.
  record BeatAfter(int millis) implements Effect {}

  /// Begin to read.
  record Assign(SortedSet<GroupPartition> partitions) implements Effect {}

  /// Stop reading, then say [#released].
  record Revoke(SortedSet<GroupPartition> partitions) implements Effect {}

  /// Stop reading; they belong to others.
  record Lost(SortedSet<GroupPartition> partitions) implements Effect {}

  record Fail(GroupError error, String message) implements Effect {}

  /// The last: nothing more comes.
  record Left() implements Effect {}

  private final GroupOptions options;
  private final String memberId;
  private SortedSet<String> topics;
  private final TreeSet<GroupPartition> reading = new TreeSet<>();
  private final TreeSet<GroupPartition> revoking = new TreeSet<>();
  private SortedSet<GroupPartition> target = new TreeSet<>();
  private int epoch;
  private boolean isInFlight;

  /// Sum of the pauses since the instance id was found in use.
  private int inUseMillis;

  /// What is owned has changed since the group was told.
  private boolean hasNews;

  /// The next beat says everything: the topics are others, or an answer may have been lost, and an
  /// assignment with it, which the group repeats only then.
  private boolean mustSayAll;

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

  /// As the group has answered last; 0 before it is a member.
  int epoch() {
    return epoch;
  }

  boolean hasLeft() {
    return hasLeft;
  }

  /// What the member reads by its next beat.
  void subscribe(SortedSet<String> names) {
    if (!topics.equals(names)) {
      topics = new TreeSet<>(names);
      mustSayAll = true;
    }
  }

  /// The first beat, or the next one that is due.
  List<Effect> beat() {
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
      effects.add(new Send(leaveBeat()));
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
          mustSayAll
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
              : GroupHeartbeat.beat(options.groupId(), memberId, epoch, hasNews ? owned : null);
    }
    isInFlight = true;
    hasNews = false;
    mustSayAll = false;
    effects.add(new Send(named(heartbeat)));
  }

  private GroupHeartbeat leaveBeat() {
    String instance = options.instanceId();
    return instance == null
        ? GroupHeartbeat.leave(options.groupId(), memberId)
        : GroupHeartbeat.leaveForAWhile(options.groupId(), memberId, instance);
  }

  private GroupHeartbeat named(GroupHeartbeat heartbeat) {
    return options.instanceId() == null ? heartbeat : heartbeat.as(options.instanceId());
  }

  List<Effect> answered(Membership answer) {
    List<Effect> effects = new ArrayList<>();
    isInFlight = false;
    inUseMillis = 0;
    if (hasSentLeave) {
      left(effects);
      return effects;
    }
    epoch = answer.memberEpoch();
    SortedSet<GroupPartition> assignment = answer.assignment();
    if (assignment != null) {
      target = assignment;
      TreeSet<GroupPartition> given = new TreeSet<>(reading);
      given.removeAll(target);
      if (!given.isEmpty()) {
        reading.removeAll(given);
        revoking.addAll(given);
        effects.add(new Revoke(given));
      }
      begin(effects);
    }
    if (isLeaving || hasNews) {
      send(effects);
    } else {
      effects.add(new BeatAfter(answer.heartbeatIntervalMillis()));
    }
    return effects;
  }

  private void begin(List<Effect> effects) {
    TreeSet<GroupPartition> fresh = new TreeSet<>(target);
    fresh.removeAll(reading);
    fresh.removeAll(revoking);
    if (!fresh.isEmpty() && !isLeaving) {
      reading.addAll(fresh);
      hasNews = true;
      effects.add(new Assign(fresh));
    }
  }

  List<Effect> refused(GroupError error, String message) {
    List<Effect> effects = new ArrayList<>();
    isInFlight = false;
    if (hasSentLeave) {
      // Gone already, or the session timeout will see to it.
      left(effects);
      return effects;
    }
    boolean isNoPlace = epoch == 0 && error == GroupError.GROUP_NOT_FOUND;
    if (isForgotten(error) && !isNoPlace) {
      lose(effects);
      epoch = 0;
      send(effects);
    } else if (error.isRetriable() || mayComeFree(error)) {
      // Nor may the group have heard what was said.
      mustSayAll = true;
      if (isLeaving) {
        send(effects);
      } else {
        effects.add(new BeatAfter(RETRY_MILLIS));
      }
    } else {
      lose(effects);
      hasLeft = true;
      effects.add(new Fail(error, message));
      effects.add(new Left());
    }
    return effects;
  }

  /// Whether it is the instance id that is in use, most likely by this member's own session before
  /// a restart.
  private boolean mayComeFree(GroupError error) {
    if (error == GroupError.INSTANCE_ID_IN_USE) {
      inUseMillis += RETRY_MILLIS;
      return inUseMillis <= IN_USE_MILLIS_MAX;
    }
    return false;
  }

  /// Whether a member that hears this must join anew. After `GROUP_NOT_FOUND` too: Kafka's classic
  /// consumers have turned the group into one of theirs, and a join turns it back.
  static boolean isForgotten(GroupError error) {
    return error == GroupError.FENCED_EPOCH
        || error == GroupError.UNKNOWN_MEMBER
        || error == GroupError.GROUP_NOT_FOUND;
  }

  /// The group does not know the member any more, as a commit has heard.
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
    hasNews = false;
    if (!lost.isEmpty()) {
      effects.add(new Lost(lost));
    }
  }

  /// The reader has let go of them.
  List<Effect> released(SortedSet<GroupPartition> partitions) {
    List<Effect> effects = new ArrayList<>();
    if (revoking.removeAll(partitions) && !hasLeft) {
      hasNews = true;
      begin(effects);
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
