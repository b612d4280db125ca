package io.floe.testsupport.log;

import io.floe.api.Caller;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.PartitionLog;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.ShareSession;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Share groups without state, which record the calls. A member gets partition 0 of its topics, and
/// every acquisition returns [#acquisition], unless [#isEndless] is set.
public final class ScriptedShareGroups implements ShareGroups {
  public static final int LOCK_MILLIS = 30_000;

  /// The id of a group that no member can join.
  public static final String REFUSED_GROUP = "refused";

  private static final int HEARTBEAT_MILLIS = 20;

  public volatile boolean isMemberFenced;
  public final AtomicInteger joins = new AtomicInteger();
  public final AtomicInteger openSessions = new AtomicInteger();
  public final List<Runnable> waits = new CopyOnWriteArrayList<>();
  public final List<Acknowledgement> acknowledged = new CopyOnWriteArrayList<>();

  /// The `bytesMax` of each acquisition.
  public final List<Integer> acquisitions = new CopyOnWriteArrayList<>();

  public volatile CompletableFuture<AcquiredRecords> acquisition =
      CompletableFuture.completedFuture(AcquiredRecords.NONE);

  /// Whether each session acquires as many records as it asks for, at consecutive offsets from 0.
  public volatile boolean isEndless;

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    if (heartbeat.groupId().equals(REFUSED_GROUP)) {
      return CompletableFuture.failedStage(
          new GroupException(GroupError.INVALID_REQUEST, "refused"));
    }
    if (heartbeat.memberEpoch() == 0) {
      joins.incrementAndGet();
      isMemberFenced = false;
    } else if (isMemberFenced) {
      return CompletableFuture.failedStage(new GroupException(GroupError.FENCED_EPOCH, "fenced"));
    }
    SortedSet<String> topics = heartbeat.topics();
    SortedSet<GroupPartition> assignment =
        topics == null
            ? null
            : new TreeSet<>(topics.stream().map(topic -> new GroupPartition(topic, 0)).toList());
    return CompletableFuture.completedStage(
        new Membership(heartbeat.memberId(), 1, HEARTBEAT_MILLIS, assignment));
  }

  @Override
  public ShareSession open(Caller caller, String groupId, String memberId) {
    openSessions.incrementAndGet();
    AtomicLong nextOffset = new AtomicLong();
    return new ShareSession() {
      @Override
      public int lockMillis() {
        return LOCK_MILLIS;
      }

      @Override
      public CompletionStage<AcquiredRecords> acquire(
          PartitionId partition, int recordsMax, boolean completesBatch, int bytesMax) {
        acquisitions.add(bytesMax);
        return isEndless
            ? CompletableFuture.completedStage(
                numbered(nextOffset.getAndAdd(recordsMax), recordsMax))
            : acquisition;
      }

      @Override
      public CompletionStage<Backlog> backlog(PartitionId partition, int recordsMax, int bytesMax) {
        return CompletableFuture.completedStage(new Backlog(recordsMax, bytesMax));
      }

      @Override
      public PartitionLog.Wait await(PartitionId partition, Runnable wake) {
        waits.add(wake);
        return () -> waits.remove(wake);
      }

      @Override
      public boolean holdsUp(PartitionId partition) {
        return false;
      }

      @Override
      public CompletionStage<Void> acknowledge(
          PartitionId partition, List<Acknowledgement> acknowledgements) {
        acknowledged.addAll(acknowledgements);
        return CompletableFuture.completedStage(null);
      }

      @Override
      public void close() {
        openSessions.decrementAndGet();
      }
    };
  }

  private static AcquiredRecords numbered(long from, int count) {
    BatchBuilder batch = NumberedBatches.builder(Compression.NONE).begin(from);
    return new AcquiredRecords(
        List.of(new AcquiredRange(from, from + count - 1, 1)),
        NumberedBatches.of(batch, from, from + count, _ -> 1));
  }
}
