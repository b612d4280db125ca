package io.floe.testsupport.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.group.ShareGroups;
import io.floe.model.transaction.ProducerIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// One group in memory that keeps the contract of [Groups]: a partition goes to another member only
/// once its owner said that it let go. Everything is answered at once, or refused on demand.
public final class MemoryGroups implements Groups {
  private static final int HEARTBEAT_MILLIS = 20;

  private static final class Member {
    int epoch;
    SortedSet<String> topics = new TreeSet<>();
    TreeSet<GroupPartition> target = new TreeSet<>();
    TreeSet<GroupPartition> owned = new TreeSet<>();
    TreeSet<GroupPartition> told = new TreeSet<>();
  }

  private final TreeMap<String, Member> members = new TreeMap<>();
  private final TreeMap<GroupPartition, CommittedOffset> offsets = new TreeMap<>();
  private final ArrayDeque<GroupError> commitRefusals = new ArrayDeque<>();
  private final ArrayDeque<GroupError> beatRefusals = new ArrayDeque<>();
  private final ArrayDeque<GroupError> lookupRefusals = new ArrayDeque<>();
  public final List<Map<GroupPartition, CommittedOffset>> commits = new ArrayList<>();
  public final Map<String, Integer> partitionsOf = new ConcurrentHashMap<>();
  public final ScriptedShareGroups shares = new ScriptedShareGroups();
  final MemoryTransactions transactions = new MemoryTransactions(this);

  /// Offsets of open transactions, by producer id.
  private final Map<Long, Map<GroupPartition, CommittedOffset>> pending = new HashMap<>();

  public volatile int committing;
  public int committingMax;
  private List<Runnable> held = new ArrayList<>();
  private boolean holdsCommits;
  private List<Runnable> heldLookups = new ArrayList<>();
  private boolean holdsLookups;

  @Override
  public ShareGroups shareGroups() {
    return shares;
  }

  // ---- what tests do

  public synchronized void refuseCommits(GroupError... errors) {
    commitRefusals.addAll(List.of(errors));
  }

  public synchronized void refuseBeats(GroupError... errors) {
    beatRefusals.addAll(List.of(errors));
  }

  public synchronized void refuseLookups(GroupError... errors) {
    lookupRefusals.addAll(List.of(errors));
  }

  public synchronized void holdCommits() {
    holdsCommits = true;
  }

  public void releaseCommits() {
    List<Runnable> released;
    synchronized (this) {
      holdsCommits = false;
      released = held;
      held = new ArrayList<>();
    }
    released.forEach(Runnable::run);
  }

  public synchronized void holdLookups() {
    holdsLookups = true;
  }

  public synchronized int lookupsHeld() {
    return heldLookups.size();
  }

  public void releaseLookups() {
    List<Runnable> released;
    synchronized (this) {
      holdsLookups = false;
      released = heldLookups;
      heldLookups = new ArrayList<>();
    }
    released.forEach(Runnable::run);
  }

  public synchronized int memberCount() {
    return members.size();
  }

  /// Forgets all members, as after a session timeout.
  public synchronized void forgetMembers() {
    members.clear();
  }

  /// How many partitions each member has said to read.
  public synchronized List<Integer> shares() {
    return members.values().stream().map(member -> member.owned.size()).toList();
  }

  /// As another member did before.
  public synchronized void commit(String topic, int partition, long offset) {
    offsets.put(new GroupPartition(topic, partition), CommittedOffset.of(offset));
  }

  public synchronized long committed(String topic, int partition) {
    CommittedOffset place = offsets.get(new GroupPartition(topic, partition));
    return place == null ? -1 : place.offset();
  }

  // ---- Groups

  @Override
  public CompletionStage<CommitResult> commit(Caller caller, OffsetCommit commit) {
    return submit(() -> store(commit, offsets));
  }

  @Override
  public CompletionStage<CommitResult> commitInTransaction(
      Caller caller, String id, ProducerIdentity producer, OffsetCommit commit) {
    return submit(
        () -> transactions.write(id, producer, null, () -> store(commit, pending(producer.id()))));
  }

  private synchronized Map<GroupPartition, CommittedOffset> pending(long producerId) {
    return pending.computeIfAbsent(producerId, _ -> new HashMap<>());
  }

  synchronized void endTransaction(long producerId, boolean isCommit) {
    Map<GroupPartition, CommittedOffset> ended = pending.remove(producerId);
    if (ended != null && isCommit) {
      offsets.putAll(ended);
    }
  }

  private CompletionStage<CommitResult> submit(Supplier<CommitResult> commit) {
    CompletableFuture<CommitResult> answer = new CompletableFuture<>();
    synchronized (this) {
      committing++;
      committingMax = Math.max(committingMax, committing);
      Runnable apply = () -> apply(commit, answer);
      if (holdsCommits) {
        held.add(apply);
        return answer;
      }
    }
    apply(commit, answer);
    return answer;
  }

  private void apply(Supplier<CommitResult> commit, CompletableFuture<CommitResult> answer) {
    synchronized (this) {
      committing--;
    }
    answer.completeAsync(commit, Runnable::run);
  }

  private synchronized CommitResult store(
      OffsetCommit commit, Map<GroupPartition, CommittedOffset> into) {
    GroupError error = commitRefusals.poll();
    GroupMember by = commit.member();
    if (error == null && by != null) {
      Member member = members.get(by.memberId());
      if (member == null) {
        error = GroupError.UNKNOWN_MEMBER;
      } else if (member.epoch != by.memberEpoch()) {
        error = GroupError.STALE_EPOCH;
      }
    } else if (error == null && !members.isEmpty()) {
      error = GroupError.UNKNOWN_MEMBER;
    }
    if (error != null) {
      throw new GroupException(error, "refused");
    }
    commits.add(commit.offsets());
    into.putAll(commit.offsets());
    return new CommitResult(Map.of());
  }

  @Override
  public synchronized CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
      Caller caller, OffsetQuery query) {
    Set<GroupPartition> asked = query.partitions();
    boolean isPending =
        asked != null
            && pending.values().stream()
                .flatMap(each -> each.keySet().stream())
                .anyMatch(asked::contains);
    GroupError refusal = isPending ? GroupError.COORDINATOR_UNAVAILABLE : lookupRefusals.poll();
    if (refusal != null) {
      return CompletableFuture.failedStage(new GroupException(refusal, "refused"));
    }
    TreeMap<GroupPartition, CommittedOffset> found = new TreeMap<>(offsets);
    if (query.partitions() != null) {
      found.keySet().retainAll(query.partitions());
    }
    if (holdsLookups) {
      CompletableFuture<Map<GroupPartition, CommittedOffset>> answer = new CompletableFuture<>();
      heldLookups.add(() -> answer.complete(found));
      return answer;
    }
    return CompletableFuture.completedStage(found);
  }

  @Override
  public synchronized CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat beat) {
    GroupError refusal = beatRefusals.poll();
    if (refusal != null) {
      return CompletableFuture.failedStage(new GroupException(refusal, "refused"));
    }
    if (beat.memberEpoch() < 0) {
      members.remove(beat.memberId());
      rebalance();
      return CompletableFuture.completedStage(
          new Membership(beat.memberId(), beat.memberEpoch(), HEARTBEAT_MILLIS, null));
    }
    Member member = members.get(beat.memberId());
    boolean isJoin = beat.memberEpoch() == 0;
    if (isJoin) {
      if (member == null) {
        member = new Member();
        members.put(beat.memberId(), member);
      }
      assertThat(beat.topics()).as("a join says everything").isNotNull();
    } else if (member == null) {
      return CompletableFuture.failedStage(
          new GroupException(GroupError.UNKNOWN_MEMBER, "not a member"));
    }
    if (beat.topics() != null) {
      member.topics = beat.topics();
      rebalance();
    }
    if (beat.owned() != null) {
      member.owned = new TreeSet<>(beat.owned());
    }
    TreeSet<GroupPartition> assignment = new TreeSet<>(member.target);
    for (Member other : members.values()) {
      if (!other.equals(member)) {
        assignment.removeAll(other.owned);
      }
    }
    boolean isNews = isJoin || !assignment.equals(member.told);
    if (isNews) {
      member.epoch++;
      member.told = assignment;
    }
    // Owned from the moment in which it is given: nobody else may get it.
    member.owned.addAll(assignment);
    return CompletableFuture.completedStage(
        new Membership(
            beat.memberId(), member.epoch, HEARTBEAT_MILLIS, isNews ? assignment : null));
  }

  private void rebalance() {
    List<Member> all = new ArrayList<>(members.values());
    all.forEach(member -> member.target = new TreeSet<>());
    partitionsOf.forEach(
        (topic, count) -> {
          List<Member> readers =
              all.stream().filter(member -> member.topics.contains(topic)).toList();
          for (int i = 0; i < count && !readers.isEmpty(); i++) {
            readers.get(i % readers.size()).target.add(new GroupPartition(topic, i));
          }
        });
  }
}
