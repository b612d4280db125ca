package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.QueueStatus;
import io.floe.api.share.ShareFetch;
import io.floe.api.share.ShareSession;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicNames;
import io.floe.model.share.Acknowledgement;
import io.floe.testsupport.log.MemoryPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// The share group `g` on the topic `t` of a node in memory, with Kafka's coordinators.
final class QueueNode implements AutoCloseable {
  static final String DEAD_LETTER_ENABLE = "errors.deadletterqueue.group.enable";

  final GatewayLog log;
  final MemoryPartition records;
  final ConsumerGroups groups;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  /// Returns when the group has its state, at offset 0.
  ///
  /// @param settings below `floe.groups`
  /// @param configs names and values of the group's configs
  QueueNode(String settings, String... configs) {
    this(FeatureLevel.HIGHEST, settings, configs);
  }

  QueueNode(FeatureLevel level, String settings, String... configs) {
    log = new GatewayLog(level);
    log.register(GatewayLog.NODE, "localhost", 9092);
    log.create("t", 1);
    records = log.memory("t", 0);
    groups = ConsumerGroups.start(log, GatewayFixture.groupSettings("partitions = 1\n" + settings));
    configure(configs);
    groups.ensureTopic().join();
    reset(0);
  }

  static ConditionFactory soon() {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofSeconds(30));
  }

  /// A null value unsets a config.
  void configure(String... configs) {
    List<ConfigUpdate> updates = new ArrayList<>();
    for (int i = 0; i < configs.length; i += 2) {
      updates.add(new ConfigUpdate(configs[i], configs[i + 1]));
    }
    if (!updates.isEmpty()) {
      assertThat(GroupNode.join(log.admin().alterGroupConfigs(Caller.NODE, "g", updates, false)))
          .isEqualTo(AdminResult.DONE);
    }
  }

  /// With -1, the group starts where its config says.
  void reset(long offset) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId("g");
    var partition = new AlterShareGroupOffsetsRequestPartition().setStartOffset(offset);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName("t")
                .setPartitions(List.of(partition)));
    var context = GroupRpc.context(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, (short) 0);
    soon()
        .until(
            () -> groups.service().alterShareGroupOffsets(context, "g", request).join(),
            response ->
                response.errorCode() == 0
                    && response.responses().find("t").partitions().getFirst().errorCode() == 0);
  }

  MemoryPartition states() {
    return log.memory(TopicNames.SHARE_GROUP_STATE, 0);
  }

  ShareSession open(String member) {
    return log.groups().shareGroups().open(Caller.NODE, "g", member);
  }

  ShareFetch start(ShareSession session, int recordsMax, long waitMillis) {
    return ShareFetch.start(
        session,
        new ShareFetch.Request(
            List.of(records.id()), recordsMax, false, 1, 1 << 20, waitMillis, false),
        timer);
  }

  ShareFetch startWithMinimum(ShareSession session, int bytesMin, long waitMillis) {
    return ShareFetch.start(
        session,
        new ShareFetch.Request(
            List.of(records.id()), 500, false, bytesMin, 1 << 20, waitMillis, true),
        timer);
  }

  /// Waits for records, and returns their ranges as `first-last` and `x` and the delivery count.
  List<String> acquire(ShareSession session, int recordsMax) {
    return ranges(start(session, recordsMax, 30_000));
  }

  /// Fails with the partition's failure.
  List<String> ranges(ShareFetch fetch) {
    ShareFetch.Result result = GroupNode.join(fetch.result());
    if (result.failures().get(records.id()) instanceof RuntimeException failure) {
      throw failure;
    }
    return result.records().getOrDefault(records.id(), AcquiredRecords.NONE).ranges().stream()
        .map(each -> each.firstOffset() + "-" + each.lastOffset() + "x" + each.deliveryCount())
        .toList();
  }

  CompletableFuture<Void> send(
      ShareSession session, long first, long last, Acknowledgement.Type type) {
    return session
        .acknowledge(records.id(), List.of(new Acknowledgement(first, last, type)))
        .toCompletableFuture();
  }

  void acknowledge(ShareSession session, long first, long last, Acknowledgement.Type type) {
    GroupNode.join(send(session, first, last, type));
  }

  QueueStatus status() {
    return GroupNode.join(groups.sharePartitions().status("g", records.id())).orElseThrow();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    groups.close();
    log.close();
  }
}
