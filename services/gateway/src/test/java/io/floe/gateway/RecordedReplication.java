package io.floe.gateway;

import io.floe.actors.admin.ReplicationOperations;
import io.floe.actors.metadata.ClusterReply;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.VerificationReport;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Records the admin operations that reach the replication actors.
public final class RecordedReplication implements ReplicationOperations {
  public final List<String> told = new CopyOnWriteArrayList<>();
  public final List<VerificationReport> reports = new CopyOnWriteArrayList<>();
  public volatile ClusterReply forceReply = new ClusterReply(true, "");

  @Override
  public CompletionStage<VerificationReport> verifyReplicas(String token, @Nullable TopicId topic) {
    told.add("verify " + token + (topic == null ? " all" : " one"));
    return CompletableFuture.completedStage(
        new VerificationReport(token, false, 0, 0, 0, 0, List.of(), 0));
  }

  @Override
  public CompletionStage<List<VerificationReport>> verifications() {
    return CompletableFuture.completedStage(List.copyOf(reports));
  }

  @Override
  public void moveLeader(PartitionId partition, SegmentId open, NodeId to) {
    told.add("move " + partition.index() + " segment " + open + " leader to " + to);
  }

  @Override
  public void moveReplica(PartitionId partition, SegmentId open, NodeId from, NodeId to) {
    told.add("move " + partition.index() + " segment " + open + " replica " + from + " to " + to);
  }

  @Override
  public CompletionStage<AdminResult> giveUp(
      PartitionId partition,
      Set<NodeId> lost,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly) {
    return record("give up " + partition.index() + " with " + lost + ": " + reason, validateOnly);
  }

  @Override
  public CompletionStage<AdminResult> forceSeal(
      PartitionId partition, @Nullable SegmentId expected, String reason, boolean validateOnly) {
    return record("force " + partition.index() + ": " + reason, validateOnly);
  }

  private CompletionStage<AdminResult> record(String operation, boolean validateOnly) {
    if (!validateOnly) {
      told.add(operation);
    }
    return CompletableFuture.completedStage(
        forceReply.isDone()
            ? AdminResult.DONE
            : new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, forceReply.message()));
  }
}
