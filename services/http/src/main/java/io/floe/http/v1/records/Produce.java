package io.floe.http.v1.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.floe.api.log.Admission;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.security.SchemaRights;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.http.v1.records.LeaderAppend.Outcome;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordValidation;
import io.floe.model.keys.KeyLayout;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Produces the records of a request, as one batch for each partition.
///
/// Every batch is checked before any is sent. A batch is sent again only if it certainly was not
/// appended, so no record is duplicated.
final class Produce {
  private Produce() {}

  record Produced(
      int partition,
      @Nullable Long offset,
      @Nullable Long timestamp,
      String outcome,
      @Nullable String detail) {}

  record Response(
      List<Produced> records, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

  static ApiResponse produce(Call call) {
    TopicRecord topic = call.topic();
    MirrorTopic mirrored = call.metadata().mirrors().mirrored(topic.id());
    if (mirrored != null) {
      throw new Problem(409, "mirrored", mirrored.refusal("take writes"));
    }
    String target = ScheduleConfigs.target(topic);
    if (target != null) {
      call.require(AclOperation.WRITE, Resource.topic(target));
    }
    call.requireWithin(QuotaKind.PRODUCE_BYTES);
    List<NewRecord> records = ProduceBody.parse(call, topic);
    SortedMap<Integer, List<Integer>> indexes = assignPartitions(call, topic, records);
    Map<Integer, ByteBuffer> batches = new HashMap<>();
    Admission admission = Admission.of(call.node().log());
    SchemaRights rights = new SchemaRights(call.node().security().access(), call.caller());
    Admission.Request entry = admission.request(rights::maySee);
    indexes.forEach(
        (partition, members) -> {
          ByteBuffer batch = batch(records, members);
          Admission.Result checked =
              entry.admit(topic, partition, Admission.copyIfMarked(topic, batch), null);
          if (checked instanceof Admission.Unconfirmed unconfirmed) {
            throw Problem.unavailable("nothing is written; " + unconfirmed.message());
          }
          if (checked instanceof Admission.Refused refused) {
            PartitionLog log = Leaders.local(call, topic.id().value(), partition);
            if (log != null) {
              log.countInvalid();
            }
            admission.report(refused, topic, call.node().log().refusals(), call.caller());
            throw problem(call, topic, partition, members, refused);
          }
          batches.put(partition, batch);
        });
    call.charge(
        QuotaKind.PRODUCE_BYTES, batches.values().stream().mapToLong(ByteBuffer::remaining).sum());
    Leaders.Result<LeaderAppend.Result> appended =
        Leaders.ask(
            call,
            topic,
            indexes.keySet(),
            Leaders.UNTIL_FAILOVER,
            (leader, led) -> {
              Map<Integer, ByteBuffer> own = new HashMap<>(batches);
              own.keySet().retainAll(Set.copyOf(led));
              return LeaderAppend.send(call, leader, topic.id(), own);
            });
    SortedMap<Integer, LeaderAppend.Result> results = new TreeMap<>(appended.answers());
    appended
        .failures()
        .forEach(
            (partition, cause) ->
                results.put(partition, LeaderAppend.Result.of(partition, Outcome.REFUSED, cause)));
    return response(records, indexes, results.values(), warnings(call, topic, records));
  }

  /// Names the first record whose timestamp has passed the topic's retention already.
  private static List<String> warnings(Call call, TopicRecord topic, List<NewRecord> records) {
    long retentionMillis = topic.number(TopicConfigs.RETENTION_MS);
    if (retentionMillis < 0
        || !topic.allowsDeletion()
        || topic.config(TopicConfigs.MESSAGE_TIMESTAMP_TYPE).equals(TopicConfigs.LOG_APPEND_TIME)) {
      return List.of();
    }
    long oldestMillis = call.node().log().clock().now().earliestMillis() - retentionMillis;
    return IntStream.range(0, records.size())
        .filter(i -> records.get(i).timestamp() < oldestMillis)
        .limit(1)
        .mapToObj(
            i ->
                "records[%d] is of %s, which is beyond the topic's retention, so it may be deleted at once; timestamps are in milliseconds"
                    .formatted(i, Instant.ofEpochMilli(records.get(i).timestamp())))
        .toList();
  }

  /// The indexes of each partition's records.
  private static SortedMap<Integer, List<Integer>> assignPartitions(
      Call call, TopicRecord topic, List<NewRecord> records) {
    int keyless = anyPartition(call, topic);
    KeyLayout layout = KeyLayout.of(topic);
    SortedMap<Integer, List<Integer>> indexes = new TreeMap<>();
    for (int i = 0; i < records.size(); i++) {
      Integer partition = records.get(i).partition();
      byte[] key = records.get(i).key();
      if (partition == null) {
        partition = key == null ? keyless : layout.partitionOf(key);
      }
      indexes.computeIfAbsent(partition, _ -> new ArrayList<>()).add(i);
    }
    return indexes;
  }

  /// A random partition; one with a leader if there is one.
  private static int anyPartition(Call call, TopicRecord topic) {
    int count = topic.partitions().size();
    int first = ThreadLocalRandom.current().nextInt(count);
    return IntStream.range(first, first + count)
        .map(each -> each % count)
        .filter(
            each ->
                LeaderCalls.leader(call.node().log(), new PartitionId(topic.id(), each)) != null)
        .findFirst()
        .orElse(first);
  }

  private static ByteBuffer batch(List<NewRecord> records, List<Integer> indexes) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE);
    for (int index : indexes) {
      NewRecord record = records.get(index);
      builder.append(
          record.timestamp(), wrap(record.key()), wrap(record.value()), record.headers());
    }
    return builder.build();
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private static Problem problem(
      Call call,
      TopicRecord topic,
      int partition,
      List<Integer> indexes,
      Admission.Refused refused) {
    if (!(refused instanceof Admission.Invalid invalid)) {
      return new Problem(403, "internal-topic", refused.message());
    }
    boolean isJson = ProduceBody.isJson(call);
    if (invalid.reason() == BatchValidation.Reason.TOO_LARGE) {
      return new Problem(
              413,
              "batch-too-large",
              "the records for partition %d form one batch, which exceeds max.message.bytes: %s"
                  .formatted(partition, invalid.message()))
          .with("field", isJson ? "records" : "body")
          .with("limit", topic.batchBytesMax());
    }
    if (invalid.records().isEmpty()) {
      return new Problem(
          400, "invalid-record", "partition " + partition + ": " + invalid.message());
    }
    RecordValidation.RecordError first = invalid.records().getFirst();
    String field = isJson ? "records[" + indexes.get(first.index()) + "]" : "body";
    return new Problem(400, "invalid-record", field + ": " + first.message()).with("field", field);
  }

  /// Answers 200 only if everything is written. A partial success has a status at which clients do
  /// not retry by themselves.
  static ApiResponse response(
      List<NewRecord> records,
      Map<Integer, List<Integer>> indexes,
      Collection<LeaderAppend.Result> results,
      List<String> warnings) {
    Produced[] produced = new Produced[records.size()];
    for (LeaderAppend.Result result : results) {
      List<Integer> members = Objects.requireNonNull(indexes.get(result.partition()));
      for (int delta = 0; delta < members.size(); delta++) {
        produced[members.get(delta)] = produced(records.get(members.get(delta)), delta, result);
      }
    }
    List<LeaderAppend.Result> failed =
        results.stream()
            .filter(result -> result.outcome() != Outcome.WRITTEN)
            .sorted(Comparator.comparing(result -> result.outcome() != Outcome.UNKNOWN))
            .toList();
    if (failed.isEmpty()) {
      return ApiResponse.ok(new Response(List.of(produced), warnings));
    }
    LeaderAppend.Result first = failed.getFirst();
    String cause = "partition " + first.partition() + ": " + first.detail();
    Problem problem;
    if (first.outcome() == Outcome.UNKNOWN) {
      problem = Problem.outcomeUnknown("records may or may not be written; " + cause);
    } else if (failed.size() < results.size()) {
      problem =
          new Problem(409, "partially-written", "only some records are written; " + cause)
              .with("outcome", "unknown");
    } else if (first.outcome() == Outcome.CONFLICT) {
      problem = new Problem(409, "version-conflict", "nothing is written; " + cause);
    } else if (first.outcome() == Outcome.NO_SPACE) {
      problem = new Problem(507, "not-stored", "nothing is written; " + cause);
    } else {
      problem = Problem.unavailable("nothing is written; " + cause);
    }
    return problem.with("records", List.of(produced)).response();
  }

  private static Produced produced(NewRecord record, int delta, LeaderAppend.Result result) {
    if (result.outcome() == Outcome.WRITTEN) {
      long timestamp = Objects.requireNonNullElse(result.logAppendTime(), record.timestamp());
      return new Produced(
          result.partition(), result.baseOffset() + delta, timestamp, "written", null);
    }
    String outcome = result.outcome() == Outcome.UNKNOWN ? "unknown" : "refused";
    return new Produced(result.partition(), null, null, outcome, result.detail());
  }
}
