package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.model.metadata.TopicNames;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Kafka's coordinator on one offsets partition in memory, for the group `g` and the topic `t`. All
/// transactions are ongoing and have the number 0, until a test says otherwise.
final class GroupNode implements AutoCloseable {
  /// In place of an offset that a transaction holds.
  static final long UNSTABLE = -2;

  final GatewayLog log = new GatewayLog();
  final MemoryPartition offsets;
  final ConsumerGroups groups;
  private final int partitions;

  /// Returns when the coordinator has loaded these batches.
  GroupNode(int partitions, List<ByteBuffer> stored, Resolution resolution)
      throws InterruptedException {
    this.partitions = partitions;
    log.transactions.resolution = resolution;
    log.register(GatewayLog.NODE, "localhost", 9092);
    log.create("t", partitions, Map.of());
    log.create(TopicNames.GROUP_OFFSETS, 1, Map.of());
    offsets = log.memory(TopicNames.GROUP_OFFSETS, 0);
    stored.forEach(offsets::load);
    if (!stored.isEmpty()) {
      // The copied batches have the first producer id.
      join(log.nextProducerId(Caller.NODE));
    }
    groups = ConsumerGroups.start(log, GatewayFixture.groupSettings("checkpoint-bytes = 1 KiB"));
    while (!isLoaded()) {
      Thread.sleep(1);
    }
  }

  GroupNode(int partitions) throws InterruptedException {
    this(partitions, List.of(), new Resolution.Ongoing(0));
  }

  private boolean isLoaded() {
    try {
      return !fetch(false).isEmpty();
    } catch (RetriableException _) {
      return false;
    }
  }

  static ProducerIdentity producer(long id) {
    return new ProducerIdentity(id, (short) 0);
  }

  static OffsetCommit offset(int partition, long offset) {
    return OffsetCommit.plain(
        "g", Map.of(new GroupPartition("t", partition), CommittedOffset.of(offset)));
  }

  /// The result, or the cause of the failure.
  static <T> T join(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  CommitResult commit(OffsetCommit commit) {
    return join(log.groups().commit(Caller.NODE, commit));
  }

  CommitResult commit(long producerId, OffsetCommit commit) {
    return join(log.groups().commitInTransaction(Caller.NODE, "tx", producer(producerId), commit));
  }

  CompletionStage<Void> marker(long producerId, int number, boolean isCommit) {
    return groups
        .transactional()
        .writeMarker(offsets.id(), new Marker(producer(producerId), number, isCommit, 0));
  }

  void end(long producerId, boolean isCommit) {
    join(marker(producerId, 0, isCommit));
  }

  /// The offset of each partition; -1 for none. It names no topic id, which a copied log would not
  /// match.
  List<Long> fetch(boolean requireStable) {
    var topic =
        new OffsetFetchRequestTopics()
            .setName("t")
            .setPartitionIndexes(IntStream.range(0, partitions).boxed().toList());
    var query = new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of(topic));
    return join(
            groups
                .service()
                .fetchOffsets(
                    GroupRpc.context(ApiKeys.OFFSET_FETCH, (short) 9), query, requireStable))
        .topics()
        .stream()
        .flatMap(each -> each.partitions().stream())
        .map(
            each ->
                each.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code()
                    ? UNSTABLE
                    : each.committedOffset())
        .toList();
  }

  @Override
  public void close() {
    groups.close();
    log.close();
  }
}
