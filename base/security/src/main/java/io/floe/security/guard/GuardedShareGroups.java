package io.floe.security.guard;

import static io.floe.model.security.AclOperation.READ;

import io.floe.api.Caller;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.Membership;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.PartitionLog;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.ShareSession;
import io.floe.model.PartitionId;
import io.floe.model.security.Resource;
import io.floe.model.share.Acknowledgement;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// [ShareGroups] whose sessions check READ on the group and on the topic at every call.
final class GuardedShareGroups implements ShareGroups {
  private final ShareGroups shares;
  private final Guard guard;

  GuardedShareGroups(ShareGroups shares, Guard guard) {
    this.shares = shares;
    this.guard = guard;
  }

  @Override
  public CompletionStage<Membership> heartbeat(Caller caller, GroupHeartbeat heartbeat) {
    return GuardedGroups.heartbeat(
        guard, caller, heartbeat, () -> shares.heartbeat(caller, heartbeat));
  }

  @Override
  public ShareSession open(Caller caller, String groupId, String memberId) {
    if (guard.isExempt(caller)) {
      return shares.open(caller, groupId, memberId);
    }
    Resource group = Resource.group(groupId);
    guard.access().require(caller, READ, group);
    return new GuardedSession(shares.open(caller, groupId, memberId), caller, group);
  }

  private final class GuardedSession implements ShareSession {
    private final ShareSession session;
    private final Caller caller;
    private final Resource group;

    GuardedSession(ShareSession session, Caller caller, Resource group) {
      this.session = session;
      this.caller = caller;
      this.group = group;
    }

    private Guard.Check mayRead(PartitionId partition) {
      return guard
          .need(caller, READ, group)
          .and(() -> guard.need(caller, READ, guard.topic(partition.topic())));
    }

    /// Without an audit event, which the `acquire` that follows a denial makes.
    private boolean allows(PartitionId partition) {
      return guard.access().allows(caller, READ, group)
          && guard.access().allows(caller, READ, guard.topic(partition.topic()));
    }

    @Override
    public int lockMillis() {
      return session.lockMillis();
    }

    @Override
    public CompletionStage<AcquiredRecords> acquire(
        PartitionId partition, int recordsMax, boolean completesBatch, int bytesMax) {
      return mayRead(partition)
          .then(() -> session.acquire(partition, recordsMax, completesBatch, bytesMax));
    }

    @Override
    public CompletionStage<Backlog> backlog(PartitionId partition, int recordsMax, int bytesMax) {
      return mayRead(partition).then(() -> session.backlog(partition, recordsMax, bytesMax));
    }

    @Override
    public PartitionLog.Wait await(PartitionId partition, Runnable wake) {
      if (allows(partition)) {
        return session.await(partition, wake);
      }
      wake.run();
      return () -> {};
    }

    @Override
    public boolean holdsUp(PartitionId partition) {
      return allows(partition) && session.holdsUp(partition);
    }

    @Override
    public CompletionStage<Void> acknowledge(
        PartitionId partition, List<Acknowledgement> acknowledgements) {
      return mayRead(partition).then(() -> session.acknowledge(partition, acknowledgements));
    }

    @Override
    public void close() {
      session.close();
    }
  }
}
