package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.admin.StoreUsage;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// DescribeLogDirs: what the replicas in each directory of this node's store take. A partition is
/// listed in every directory that has some of its segments, with their size, whether this node is
/// among the replicas of the last one or not.
///
/// Thread-safety: stateless; the response, which covers every segment, is built on a reader thread.
public final class LogDirsRequests {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirsRequests.class);

  private final MetadataView log;
  private final Admin admin;
  private final Executor readers;

  public LogDirsRequests(MetadataView log, Admin admin, Executor readers) {
    this.log = log;
    this.admin = admin;
    this.readers = readers;
  }

  public void describe(Call<DescribeLogDirsRequest> call) {
    // In turn: a client that does not read its answers must hold one at most.
    call.inTurn(
        () ->
            call.whenComplete(
                admin.storeUsage(call.caller()),
                (usage, failure) -> {
                  if (failure == null) {
                    call.runOn(readers, () -> answer(call, usage));
                  } else if (KafkaErrors.denial(failure) != null) {
                    call.refuse(Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
                  } else {
                    LOG.atWarn()
                        .addKeyValue("cause", failure.toString())
                        .log("disk usage could not be measured");
                    call.refuse(Errors.KAFKA_STORAGE_ERROR.exception());
                  }
                }));
  }

  private void answer(Call<DescribeLogDirsRequest> call, List<StoreUsage> usages) {
    DescribeLogDirsResponseData data = new DescribeLogDirsResponseData();
    StoreUsage first = usages.stream().filter(each -> !each.isCordoned()).findFirst().orElse(null);
    for (StoreUsage usage : usages) {
      // An assigned partition that has no segment here yet is listed once, as an empty log.
      Predicate<PartitionRecord> isListedEmpty =
          usage.equals(first) ? partition -> isAssignedButEmpty(partition, usages) : _ -> false;
      DescribeLogDirsResult result =
          described(usage, call.request().data().topics(), isListedEmpty);
      data.results().add(result.setIsCordoned(usage.isCordoned()));
    }
    call.answer(new DescribeLogDirsResponse(data));
  }

  private boolean isAssignedButEmpty(PartitionRecord partition, List<StoreUsage> usages) {
    return partition.last().replicas().stream().anyMatch(each -> each.node().equals(log.nodeId()))
        && partition.chain().stream()
            .noneMatch(
                segment ->
                    usages.stream()
                        .anyMatch(each -> each.segmentBytes().containsKey(segment.id())));
  }

  /// @param wanted null for all
  private DescribeLogDirsResult described(
      StoreUsage usage,
      @Nullable DescribableLogDirTopicCollection wanted,
      Predicate<PartitionRecord> isListedEmpty) {
    DescribeLogDirsResult result =
        new DescribeLogDirsResult()
            .setLogDir(usage.directory().toAbsolutePath().toString())
            .setTotalBytes(usage.totalBytes())
            .setUsableBytes(usage.usableBytes());
    for (TopicRecord topic : topics(wanted)) {
      List<DescribeLogDirsPartition> partitions =
          partitions(usage.segmentBytes(), topic, isWanted(wanted, topic.name()), isListedEmpty);
      if (!partitions.isEmpty()) {
        result
            .topics()
            .add(new DescribeLogDirsTopic().setName(topic.name()).setPartitions(partitions));
      }
    }
    return result;
  }

  private List<TopicRecord> topics(@Nullable DescribableLogDirTopicCollection wanted) {
    List<TopicRecord> topics = new ArrayList<>();
    if (wanted == null) {
      log.metadata().topics().forEach(topics::add);
      return topics;
    }
    TreeSet<String> names = new TreeSet<>();
    wanted.forEach(topic -> names.add(topic.topic()));
    for (String name : names) {
      TopicRecord topic = log.metadata().topic(name);
      // Kafka, too, is silent about what it has not.
      if (topic != null) {
        topics.add(topic);
      }
    }
    return topics;
  }

  private static IntPredicate isWanted(
      @Nullable DescribableLogDirTopicCollection wanted, String topic) {
    if (wanted == null) {
      return index -> true;
    }
    Map<Integer, Boolean> indexes = new HashMap<>();
    for (DescribableLogDirTopic each : wanted.findAll(topic)) {
      each.partitions().forEach(index -> indexes.put(index, true));
    }
    return indexes::containsKey;
  }

  private static List<DescribeLogDirsPartition> partitions(
      Map<?, Long> segmentBytes,
      TopicRecord topic,
      IntPredicate isWanted,
      Predicate<PartitionRecord> isListedEmpty) {
    List<DescribeLogDirsPartition> partitions = new ArrayList<>();
    for (PartitionRecord partition : topic.partitions()) {
      if (!isWanted.test(partition.index())) {
        continue;
      }
      long bytes = 0;
      boolean isHere = false;
      for (SegmentRecord segment : partition.chain()) {
        Long its = segmentBytes.get(segment.id());
        if (its != null) {
          bytes += its;
          isHere = true;
        }
      }
      if (isHere || isListedEmpty.test(partition)) {
        partitions.add(
            new DescribeLogDirsPartition()
                .setPartitionIndex(partition.index())
                .setPartitionSize(bytes));
      }
    }
    return partitions;
  }
}
