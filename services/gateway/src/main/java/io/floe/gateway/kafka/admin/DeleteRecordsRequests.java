package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.model.PartitionId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.jspecify.annotations.Nullable;

/// DeleteRecords: lets a partition begin later. The writer's node does it, one metadata entry for
/// all partitions of a request; any other node says who is to be asked.
///
/// Thread-safety: any thread.
public final class DeleteRecordsRequests {
  private final Admin admin;
  private final Partitions partitions;

  public DeleteRecordsRequests(Log log, Admin admin) {
    this.admin = admin;
    this.partitions = new Partitions(log);
  }

  public void delete(Call<DeleteRecordsRequest> call) {
    Map<PartitionId, Long> wanted = new TreeMap<>();
    Set<PartitionId> repeated = new HashSet<>();
    for (DeleteRecordsTopic topic : call.request().data().topics()) {
      for (DeleteRecordsPartition partition : topic.partitions()) {
        if (!Topic.isInternal(topic.name())
            && partitions.find(call, topic.name(), partition.partitionIndex())
                instanceof Lookup.Served(PartitionLog served, var _, var _)
            && wanted.putIfAbsent(served.id(), partition.offset()) != null) {
          repeated.add(served.id());
        }
      }
    }
    repeated.forEach(wanted::remove);
    if (wanted.isEmpty()) {
      call.answer(answer(call, repeated, Map.of()));
      return;
    }
    int waitMillis = AdminTimeouts.waitMillis(call.request().data().timeoutMs());
    call.answerWhen(
        admin
            .deleteRecords(call.caller(), wanted)
            .toCompletableFuture()
            .copy()
            .orTimeout(waitMillis, TimeUnit.MILLISECONDS)
            .exceptionallyCompose(DeleteRecordsRequests::withoutResults),
        results -> answer(call, repeated, results));
  }

  /// A partition without a result is reported as timed out. A denial fails the request.
  private static CompletableFuture<Map<PartitionId, TrimResult>> withoutResults(Throwable failure) {
    return KafkaErrors.denial(failure) == null
        ? CompletableFuture.completedFuture(Map.of())
        : CompletableFuture.failedFuture(failure);
  }

  private DeleteRecordsResponse answer(
      Call<DeleteRecordsRequest> call,
      Set<PartitionId> repeated,
      Map<PartitionId, TrimResult> results) {
    DeleteRecordsResponseData data = new DeleteRecordsResponseData();
    for (DeleteRecordsTopic topic : call.request().data().topics()) {
      DeleteRecordsTopicResult answered = new DeleteRecordsTopicResult().setName(topic.name());
      for (DeleteRecordsPartition partition : topic.partitions()) {
        if (answered.partitions().find(partition.partitionIndex()) == null) {
          answered
              .partitions()
              .add(answer(call, topic.name(), partition.partitionIndex(), repeated, results));
        }
      }
      data.topics().add(answered);
    }
    return new DeleteRecordsResponse(data);
  }

  private DeleteRecordsPartitionResult answer(
      Call<?> call,
      String topic,
      int index,
      Set<PartitionId> repeated,
      Map<PartitionId, TrimResult> results) {
    DeleteRecordsPartitionResult answer =
        new DeleteRecordsPartitionResult()
            .setPartitionIndex(index)
            .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK);
    Lookup lookup = partitions.find(call, topic, index);
    if (!lookup.isDenied() && Topic.isInternal(topic)) {
      return answer.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code());
    }
    return switch (lookup) {
      case Lookup.NotServed not -> answer.setErrorCode(not.error().code());
      case Lookup.Served served ->
          repeated.contains(served.log().id())
              ? answer.setErrorCode(Errors.INVALID_REQUEST.code())
              : answer(answer, results.get(served.log().id()));
    };
  }

  private static DeleteRecordsPartitionResult answer(
      DeleteRecordsPartitionResult answer, @Nullable TrimResult result) {
    return switch (result) {
      case null -> answer.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
      case TrimResult.Trimmed trimmed -> answer.setLowWatermark(trimmed.logStartOffset());
      case TrimResult.OutOfRange _ -> answer.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
      case TrimResult.NotWriter _ -> answer.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
      case TrimResult.NotAllowed _ -> answer.setErrorCode(Errors.POLICY_VIOLATION.code());
      case TrimResult.Failed _ -> answer.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
    };
  }
}
