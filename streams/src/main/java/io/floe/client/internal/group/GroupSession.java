package io.floe.client.internal.group;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.client.GroupOptions;
import io.floe.client.StartAt;
import io.floe.client.Subscription;
import io.floe.client.TopicPartition;
import io.floe.client.internal.ClientErrors;
import io.floe.client.internal.ClientThreads;
import io.floe.client.internal.connection.AssignedPartition;
import io.floe.client.internal.connection.LogClient;
import io.floe.client.internal.connection.TopicInfo;
import io.floe.client.internal.connection.TopicsSnapshot;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/// One source's part in a group: its membership, if it has one, and its commits. Outlives the
/// stage, since what was emitted is committed after the stage has ended.
///
/// Commits go one at a time, and what comes meanwhile is put together: two that are in flight could
/// overtake each other.
///
/// Thread-safety: any thread. Its lock is never held while others are called, but for the stage's
/// callback, which only takes a message.
public final class GroupSession {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// Longest wait for the group to take a leave.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  /// What the stage hears; given to its callback.
  public sealed interface Event {}

  public record Assigned(List<AssignedPartition> partitions) implements Event {}

  /// The stage answers with [GroupSession#released], once it has stopped reading.
  ///
  /// @param isLost no answer is waited for
  public record Revoked(Set<TopicPartition> partitions, boolean isLost) implements Event {}

  public record Failed(Throwable cause) implements Event {}

  /// An application's own offsets, each the next to read, of the partitions that it is given.
  public interface OffsetsOnAssign
      extends Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> {}

  private record Commit(
      Map<OwnedPartition, CommittedOffset> offsets, CompletableFuture<Done> done) {}

  private final LogClient log;
  private final GroupOptions options;
  private final @Nullable MemberCore core;
  private final Subscription.@Nullable Topics subscription;
  private final StartAt fallback;
  private final @Nullable OffsetsOnAssign known;
  private final Map<GroupPartition, OwnedPartition> owned = new HashMap<>();
  private final List<Commit> waiting = new ArrayList<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private @Nullable Consumer<Event> stage;
  private List<Commit> committing = List.of();
  private boolean hasStageEnded;

  /// Also by the sources that the stage gave out.
  private boolean hasEmittedAll;

  private boolean isDraining;
  private boolean isShutdown;
  private int beatTimer;

  /// @param subscription what the member reads, and where without a committed offset; null for a
  ///   session that only commits
  /// @param known where partitions begin whatever is committed; null for none
  public GroupSession(
      LogClient log,
      GroupOptions options,
      Subscription.@Nullable Topics subscription,
      @Nullable OffsetsOnAssign known) {
    this.log = log;
    this.options = options;
    this.subscription = subscription;
    this.known = known;
    this.fallback =
        subscription == null ? StartAt.earliest() : withoutCommit(options, subscription.start());
    this.core =
        subscription == null
            ? null
            : new MemberCore(options, UUID.randomUUID().toString(), new TreeSet<>());
  }

  private static StartAt withoutCommit(GroupOptions options, StartAt start) {
    if (!(start instanceof StartAt.Committed committed)) {
      return start;
    }
    if (!committed.group().equals(options.groupId())) {
      throw new IllegalArgumentException(
          "a member of group "
              + options.groupId()
              + " cannot start at the offsets of group "
              + committed.group());
    }
    return committed.otherwise();
  }

  /// Completes when the member has left and nothing is under way.
  public CompletableFuture<Done> ended() {
    return ended;
  }

  public void start(Consumer<Event> toStage) {
    synchronized (owned) {
      stage = toStage;
    }
    // A pattern has to know what there is. Nor could the group be asked before a node answers.
    var unused =
        log.refreshed()
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    beat(0);
                  } else {
                    tell(new Failed(ClientErrors.unwrap(failure)));
                  }
                });
  }

  /// @param timer the one that is due; another may have been set meanwhile
  private void beat(int timer) {
    List<MemberCore.Effect> effects = List.of();
    synchronized (owned) {
      if (core != null && subscription != null && timer == beatTimer) {
        core.subscribe(log.topics().names(subscription));
        effects = core.beat();
      }
    }
    run(effects);
  }

  /// The partition whose records are being emitted. Without membership all that is read is owned.
  public OwnedPartition partition(TopicPartition name) {
    synchronized (owned) {
      GroupPartition id = new GroupPartition(name.topic(), name.partition());
      OwnedPartition found = owned.get(id);
      if (found == null) {
        found = new OwnedPartition(name);
        if (core == null) {
          owned.put(id, found);
        } else {
          // Lost a moment ago.
          found.gone();
        }
      }
      return found;
    }
  }

  // ---- membership

  private void run(List<MemberCore.Effect> effects) {
    for (MemberCore.Effect effect : effects) {
      if (effect instanceof MemberCore.Send send) {
        log.groups()
            .heartbeat(send.heartbeat())
            .whenComplete((answer, failure) -> heard(answer, failure));
      } else if (effect instanceof MemberCore.BeatAfter after) {
        beatAfter(after.millis());
      } else if (effect instanceof MemberCore.Assign assign) {
        assign(assign.partitions());
      } else if (effect instanceof MemberCore.Revoke revoke) {
        take(revoke.partitions(), false);
      } else if (effect instanceof MemberCore.Lost lost) {
        take(lost.partitions(), true);
      } else if (effect instanceof MemberCore.Fail fail) {
        tell(new Failed(new GroupException(fail.error(), fail.message())));
      } else if (effect instanceof MemberCore.Left) {
        failWaiting();
        ended.complete(Done.getInstance());
      } else {
        throw Exhaustive.unhandled(MemberCore.Effect.class, effect);
      }
    }
  }

  private void heard(@Nullable Membership answer, @Nullable Throwable failure) {
    List<MemberCore.Effect> effects;
    synchronized (owned) {
      MemberCore member = core;
      if (member == null || member.hasLeft()) {
        return;
      }
      beatTimer++;
      effects =
          answer == null
              ? member.refused(errorOf(failure), reasonOf(failure))
              : member.answered(answer);
    }
    run(effects);
    // An epoch may have come that a commit waits for.
    commitNext();
  }

  private void beatAfter(int millis) {
    int timer;
    synchronized (owned) {
      timer = beatTimer;
    }
    ClientThreads.runAfter(Duration.ofMillis(Math.max(1, millis)), () -> beat(timer));
  }

  /// Looks up where to begin, as often as it takes; a refusal for good fails the source.
  private void assign(SortedSet<GroupPartition> partitions) {
    List<OwnedPartition> given = new ArrayList<>();
    synchronized (owned) {
      for (GroupPartition id : partitions) {
        OwnedPartition partition = new OwnedPartition(new TopicPartition(id.topic(), id.index()));
        owned.put(id, partition);
        given.add(partition);
      }
    }
    begin(given);
  }

  private void begin(List<OwnedPartition> partitions) {
    List<GroupPartition> ids = partitions.stream().map(partition -> partition.id).toList();
    var unused =
        log.refreshed()
            .thenCompose(done -> log.groups().committed(OffsetQuery.of(options.groupId(), ids)))
            .whenComplete(
                (committed, failure) -> {
                  if (committed != null) {
                    beginWithKnown(partitions, committed);
                  } else if (mayPass(errorOf(failure))) {
                    again(partitions);
                  } else {
                    tell(new Failed(ClientErrors.unwrap(failure)));
                  }
                });
  }

  /// What the application knows goes before what is committed.
  private void beginWithKnown(
      List<OwnedPartition> partitions, Map<GroupPartition, CommittedOffset> committed) {
    if (known == null) {
      begin(partitions, committed);
      return;
    }
    Set<TopicPartition> names =
        partitions.stream().map(partition -> partition.name).collect(Collectors.toSet());
    var unused =
        // It may ask a database and wait: on this thread all streams of a node would wait, too.
        CompletableFuture.completedFuture(names)
            .thenComposeAsync(known, ClientThreads::run)
            .thenApply(
                offsets -> {
                  Map<GroupPartition, CommittedOffset> places = new HashMap<>(committed);
                  offsets.forEach(
                      (name, offset) ->
                          places.put(
                              new GroupPartition(name.topic(), name.partition()),
                              CommittedOffset.of(offset)));
                  return places;
                })
            .whenComplete(
                (places, failure) -> {
                  if (places == null) {
                    tell(new Failed(ClientErrors.unwrap(failure)));
                  } else {
                    begin(partitions, places);
                  }
                });
  }

  /// A partition that is not known was made or deleted a moment ago: the next assignment says
  /// which.
  private static boolean mayPass(GroupError error) {
    return error.isRetriable() || error == GroupError.UNKNOWN_PARTITION;
  }

  private void again(List<OwnedPartition> partitions) {
    ClientThreads.runAfter(
        RETRY_PAUSE,
        () -> {
          synchronized (owned) {
            if (isShutdown || hasStageEnded) {
              return;
            }
          }
          List<OwnedPartition> left = partitions.stream().filter(GroupSession::isToRead).toList();
          if (!left.isEmpty()) {
            begin(left);
          }
        });
  }

  /// Not when it was taken away while its offset was looked up, though it may be back as another.
  private static boolean isToRead(OwnedPartition partition) {
    return partition.isOwned() && !partition.isRevoked();
  }

  private void begin(
      List<OwnedPartition> partitions, Map<GroupPartition, CommittedOffset> committed) {
    TopicsSnapshot topics = log.topics();
    List<AssignedPartition> assigned = new ArrayList<>();
    List<OwnedPartition> unknown = new ArrayList<>();
    synchronized (owned) {
      for (OwnedPartition partition : partitions) {
        GroupPartition id = partition.id;
        TopicInfo topic = topics.topic(id.topic());
        if (!isToRead(partition)) {
          continue;
        }
        if (topic == null || id.index() >= topic.partitions()) {
          // The coordinator knows it before this node, or it was just deleted.
          unknown.add(partition);
          continue;
        }
        CommittedOffset place = committed.get(id);
        if (place != null) {
          partition.emitted(place.offset());
          partition.committed(place.offset());
        }
        assigned.add(
            new AssignedPartition(
                partition.name,
                new PartitionId(topic.id(), id.index()),
                place == null ? fallback : StartAt.offset(place.offset(), place.leaderEpoch())));
      }
      if (!assigned.isEmpty()) {
        // Under the lock: behind a revocation it would bring the partition back.
        tell(new Assigned(assigned));
      }
    }
    if (!unknown.isEmpty()) {
      again(unknown);
    }
  }

  private void take(SortedSet<GroupPartition> partitions, boolean isLost) {
    Set<TopicPartition> names = new HashSet<>();
    boolean isAlone;
    synchronized (owned) {
      for (GroupPartition id : partitions) {
        OwnedPartition partition = owned.get(id);
        if (partition != null) {
          names.add(partition.name);
          if (isLost) {
            partition.gone();
            owned.remove(id);
          } else {
            partition.revoked();
          }
        }
      }
      isAlone = hasStageEnded;
      if (!isAlone) {
        // Under the lock: the stage hears of a loss before a commit ends that it made vain.
        tell(new Revoked(names, isLost));
      }
    }
    if (isAlone && !isLost) {
      released(names);
    }
  }

  /// The stage reads them no more. Commits that are under way are waited for; what comes later is
  /// not committed.
  public void released(Set<TopicPartition> names) {
    List<CompletableFuture<Done>> underWay = new ArrayList<>();
    synchronized (owned) {
      committing.forEach(commit -> underWay.add(commit.done()));
      waiting.forEach(commit -> underWay.add(commit.done()));
    }
    var unused =
        CompletableFuture.allOf(underWay.toArray(CompletableFuture<?>[]::new))
            .whenComplete((nothing, failure) -> letGo(names));
  }

  private void letGo(Set<TopicPartition> names) {
    List<MemberCore.Effect> effects;
    synchronized (owned) {
      TreeSet<GroupPartition> ids = new TreeSet<>();
      for (TopicPartition name : names) {
        GroupPartition id = new GroupPartition(name.topic(), name.partition());
        OwnedPartition partition = owned.get(id);
        if (partition != null && !partition.isRevoked()) {
          // Lost and given again meanwhile.
          continue;
        }
        ids.add(id);
        if (partition != null) {
          owned.remove(id);
          partition.gone();
        }
      }
      effects = core == null ? List.of() : core.released(ids);
    }
    run(effects);
  }

  private void tell(Event event) {
    Consumer<Event> toStage = stage;
    if (toStage != null) {
      toStage.accept(event);
    }
  }

  // ---- commits

  public CompletableFuture<Done> commit(Map<OwnedPartition, CommittedOffset> offsets) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    boolean hasLeft;
    synchronized (owned) {
      hasLeft = isOver();
      if (!hasLeft) {
        waiting.add(new Commit(offsets, done));
      }
    }
    if (hasLeft) {
      done.completeExceptionally(
          new GroupException(
              GroupError.UNKNOWN_MEMBER, "the source was shut down before this commit"));
      return done;
    }
    var unused =
        done.orTimeout(options.commitTimeout().toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((ok, failure) -> leaveIfDone());
    commitNext();
    return done;
  }

  private boolean isOver() {
    return core == null ? ended.isDone() : core.hasLeft();
  }

  private void commitNext() {
    OffsetCommit request;
    List<Commit> taken;
    Map<OwnedPartition, CommittedOffset> latest = new LinkedHashMap<>();
    synchronized (owned) {
      // A member that joins anew has no epoch to commit with.
      boolean isOutside = core != null && core.epoch() == 0 && !owned.isEmpty();
      if (!committing.isEmpty() || waiting.isEmpty() || isOutside) {
        return;
      }
      taken = List.copyOf(waiting);
      waiting.clear();
      TreeMap<GroupPartition, CommittedOffset> offsets = new TreeMap<>();
      for (Commit commit : taken) {
        commit
            .offsets()
            .forEach(
                (partition, place) -> {
                  if (partition.isNews(place.offset()) && !commit.done().isDone()) {
                    latest.merge(partition, place, (a, b) -> a.offset() > b.offset() ? a : b);
                  }
                });
      }
      latest.forEach((partition, place) -> offsets.put(partition.id, place));
      if (offsets.isEmpty()) {
        request = null;
      } else {
        committing = taken;
        request = new OffsetCommit(options.groupId(), member(), offsets);
      }
    }
    if (request == null) {
      // Committed already, or all of it belongs to others by now: they begin at what was committed
      // before.
      taken.forEach(commit -> commit.done().complete(Done.getInstance()));
      return;
    }
    log.groups()
        .commit(request)
        .whenComplete((result, failure) -> committed(taken, latest, result, failure));
  }

  private @Nullable GroupMember member() {
    return core == null
        ? null
        : new GroupMember(core.memberId(), core.epoch(), options.instanceId());
  }

  private void committed(
      List<Commit> taken,
      Map<OwnedPartition, CommittedOffset> offsets,
      @Nullable CommitResult result,
      @Nullable Throwable failure) {
    GroupError error = result == null ? errorOf(failure) : firstOf(result);
    List<MemberCore.Effect> effects = List.of();
    boolean isAgain = false;
    synchronized (owned) {
      committing = List.of();
      if (error == null) {
        offsets.forEach((partition, place) -> partition.committed(place.offset()));
      } else if (core != null && MemberCore.isForgotten(error)) {
        effects = core.fenced();
        isAgain = true;
      } else {
        isAgain = error.isRetriable();
      }
      if (isAgain) {
        waiting.addAll(0, taken);
      }
    }
    run(effects);
    if (isAgain) {
      ClientThreads.runAfter(RETRY_PAUSE, this::commitNext);
      return;
    }
    for (Commit commit : taken) {
      if (error == null) {
        commit.done().complete(Done.getInstance());
      } else {
        commit
            .done()
            .completeExceptionally(
                new GroupException(
                    error,
                    failure == null ? "the commit was refused for " + result : reasonOf(failure)));
      }
    }
    commitNext();
  }

  /// A partition that is not there any more needs no offset.
  private static @Nullable GroupError firstOf(CommitResult result) {
    for (GroupError error : result.refused().values()) {
      if (error != GroupError.UNKNOWN_PARTITION) {
        return error;
      }
    }
    return null;
  }

  private static GroupError errorOf(@Nullable Throwable failure) {
    return ClientErrors.unwrap(failure) instanceof GroupException refused
        ? refused.error()
        : GroupError.COORDINATOR_UNAVAILABLE;
  }

  private static String reasonOf(@Nullable Throwable failure) {
    Throwable cause = ClientErrors.unwrap(failure);
    return cause instanceof GroupException refused
        ? refused.reason()
        : String.valueOf(cause.getMessage());
  }

  private void failWaiting() {
    List<Commit> left;
    synchronized (owned) {
      left = List.copyOf(waiting);
      waiting.clear();
    }
    for (Commit commit : left) {
      commit
          .done()
          .completeExceptionally(
              new GroupException(GroupError.UNKNOWN_MEMBER, "the source has left the group"));
    }
  }

  // ---- ends

  /// What is being read now.
  public Set<TopicPartition> reading() {
    synchronized (owned) {
      Set<TopicPartition> names = new HashSet<>();
      owned.values().forEach(partition -> names.add(partition.name));
      return names;
    }
  }

  /// Whoever ends the source calls [#shutdown()] when all is processed, however long that takes.
  public void draining() {
    synchronized (owned) {
      isDraining = true;
    }
  }

  /// The stage hears nothing more; commits of what was emitted may follow.
  ///
  /// @param reads completes when the sources that it gave out emit nothing more either
  public void stageEnded(CompletableFuture<Void> reads) {
    boolean isLimited;
    synchronized (owned) {
      hasStageEnded = true;
      isLimited = !isDraining;
    }
    var unused =
        reads.whenComplete(
            (nothing, failure) -> {
              synchronized (owned) {
                hasEmittedAll = true;
              }
              leaveIfDone();
            });
    if (isLimited) {
      leaveInTime();
    }
  }

  /// Commits that are still to come have the stop timeout.
  public void leaveInTime() {
    ClientThreads.runAfter(options.stopTimeout(), this::shutdown);
  }

  private void leaveIfDone() {
    boolean isDone;
    synchronized (owned) {
      isDone =
          hasEmittedAll
              && waiting.isEmpty()
              && committing.isEmpty()
              && owned.values().stream().noneMatch(OwnedPartition::isBehind);
    }
    if (isDone) {
      shutdown();
    }
  }

  /// Leaves, behind the commits that are under way.
  public void shutdown() {
    List<CompletableFuture<Done>> underWay = new ArrayList<>();
    synchronized (owned) {
      if (isShutdown) {
        return;
      }
      isShutdown = true;
      hasStageEnded = true;
      committing.forEach(commit -> underWay.add(commit.done()));
      waiting.forEach(commit -> underWay.add(commit.done()));
    }
    var unused =
        CompletableFuture.allOf(underWay.toArray(CompletableFuture<?>[]::new))
            .whenComplete((nothing, failure) -> leave());
  }

  private void leave() {
    if (core == null) {
      ended.complete(Done.getInstance());
      return;
    }
    ClientThreads.runAfter(LEAVE_TIMEOUT, () -> ended.complete(Done.getInstance()));
    List<MemberCore.Effect> effects;
    synchronized (owned) {
      effects = core.leave();
    }
    run(effects);
  }
}
