package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.RackTraffic;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A partition that asks for its caller's rights at each append, read and search, so that a handle
/// that is kept follows the ACLs. Two handles of one partition and caller are equal.
record GuardedPartition(
    PartitionLog log, Access access, Caller caller, Resource topic, @Nullable Resource target)
    implements PartitionLog, GuardedAppends {

  @Override
  public void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    if (mayWrite()) {
      log.append(batch, info, onResult);
    } else {
      onResult.accept(deniedAppend(ResourceType.TOPIC));
    }
  }

  /// No ACL grants this. The node itself gets partitions without a guard.
  @Override
  public void appendMirrored(ByteBuffer batch, Consumer<AppendResult> onResult) {
    onResult.accept(
        new AppendResult.Refused(AppendResult.Reason.NOT_AUTHORIZED, "only a mirror sets offsets"));
  }

  @Override
  public void appendMarker(Marker marker, Consumer<AppendResult> onResult) {
    onResult.accept(
        new AppendResult.Refused(
            AppendResult.Reason.NOT_AUTHORIZED, "only a transaction coordinator writes markers"));
  }

  @Override
  public CompletionStage<Boolean> resolveTransaction(long producerId) {
    return Guard.check(
            access.authorizeMarkers(caller), caller, AclOperation.ALTER, ResourceType.CLUSTER)
        .then(() -> log.resolveTransaction(producerId));
  }

  @Override
  public CompletionStage<List<ActiveProducer>> producers() {
    return may(AclOperation.READ) ? log.producers() : deniedRead(AclOperation.READ);
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return may(AclOperation.READ) ? log.read(offset, maxBytes) : failedRead();
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes, Isolation isolation) {
    return may(AclOperation.READ) ? log.read(offset, maxBytes, isolation) : failedRead();
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp) {
    return may(AclOperation.DESCRIBE)
        ? log.firstAtOrAfter(timestamp)
        : deniedRead(AclOperation.DESCRIBE);
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> maxTimestamp() {
    return may(AclOperation.DESCRIBE) ? log.maxTimestamp() : deniedRead(AclOperation.DESCRIBE);
  }

  private boolean may(AclOperation operation) {
    return access.authorize(caller, operation, topic);
  }

  private CompletableFuture<LogRead> failedRead() {
    return CompletableFuture.completedFuture(new LogRead.Failed(message(AclOperation.READ)));
  }

  private <T> CompletableFuture<T> deniedRead(AclOperation operation) {
    return CompletableFuture.failedFuture(
        new LogReadException(message(operation), denial(operation)));
  }

  private String message(AclOperation operation) {
    return String.valueOf(denial(operation).getMessage());
  }

  private AccessDeniedException denial(AclOperation operation) {
    return AccessDeniedException.of(caller, operation, ResourceType.TOPIC);
  }

  // Positions, which the caller was allowed to see when it got the handle.

  @Override
  public PartitionId id() {
    return log.id();
  }

  @Override
  public int epoch() {
    return log.epoch();
  }

  @Override
  public long logStartOffset() {
    return log.logStartOffset();
  }

  @Override
  public long highWatermark() {
    return log.highWatermark();
  }

  @Override
  public long lastStableOffset() {
    return log.lastStableOffset();
  }

  @Override
  public CompletableFuture<Long> exactLastStableOffset() {
    return log.exactLastStableOffset();
  }

  @Override
  public long logEndOffset() {
    return log.logEndOffset();
  }

  @Override
  public CompletionStage<Boolean> confirmLeadership() {
    return log.confirmLeadership();
  }

  @Override
  public List<NodeId> holders(long offset) {
    return log.holders(offset);
  }

  @Override
  public long readableBytes(long offset, long limitBytes) {
    return log.readableBytes(offset, limitBytes);
  }

  @Override
  public Wait awaitBeyond(long offset, Runnable wake) {
    return log.awaitBeyond(offset, wake);
  }

  @Override
  public Wait awaitStableBeyond(long offset, Runnable wake) {
    return log.awaitStableBeyond(offset, wake);
  }

  @Override
  public @Nullable EpochEnd endOf(int epoch) {
    return log.endOf(epoch);
  }

  @Override
  public long keptEnd(long offset, int epoch) {
    return log.keptEnd(offset, epoch);
  }

  @Override
  public void countDelivered(int sizeBytes) {
    log.countDelivered(sizeBytes);
  }

  @Override
  public void countByRack(RackTraffic traffic, boolean crosses, int sizeBytes) {
    log.countByRack(traffic, crosses, sizeBytes);
  }
}
