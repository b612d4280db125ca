package io.floe.http.v1.records;

import io.floe.api.admin.TrimResult;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/// Deletes the records of a partition before an offset.
final class RecordDeletion {
  static final PeerOperation<Request, Trimmed> OPERATION =
      new PeerOperation<>("delete-records", Request.class, Trimmed.class, RecordDeletion::answer);

  private static final Duration TIMEOUT = Duration.ofSeconds(34);

  private RecordDeletion() {}

  record Request(UUID topic, int partition, long before) {}

  record Trimmed(int partition, long logStartOffset) implements Leaders.Answer {}

  record Deleted(boolean dryRun, long deletedRecords, long logStartOffset, long highWatermark) {}

  static ApiResponse delete(Call call) {
    TopicRecord topic = call.topic();
    int partition = Partitions.named(call, topic).index();
    boolean isDryRun = call.isDryRun();
    Start wanted = before(call);
    TrimResult.NotAllowed refusal =
        TrimResult.NotAllowed.check(call.caller(), call.metadata(), topic);
    if (refusal != null) {
      throw new Problem(409, "deletion-not-allowed", refusal.message());
    }
    Partitions.Offsets offsets =
        Partitions.offsets(call, topic, List.of(partition), Leaders.UNTIL_FAILOVER)
            .require(partition);
    // With `latest` resolved here, a repeated request to a new leader deletes no newer record.
    long before = wanted.equals(Start.LATEST) ? offsets.highWatermark() : wanted.value();
    if (before > offsets.highWatermark()) {
      throw Partitions.outOfRange(
          "before", before, offsets.logStartOffset(), offsets.highWatermark());
    }
    long logStart =
        isDryRun
            ? Math.max(before, offsets.logStartOffset())
            : trim(call, topic, new Request(topic.id().value(), partition, before));
    return ApiResponse.ok(
        new Deleted(
            isDryRun,
            OffsetGaps.of(topic.partition(partition)).count(offsets.logStartOffset(), logStart),
            logStart,
            offsets.highWatermark()));
  }

  private static Start before(Call call) {
    String text = call.query("before");
    if ("latest".equals(text)) {
      return Start.LATEST;
    }
    if (text == null || !text.matches("\\d+")) {
      throw Problem.invalid(
          "before",
          text == null
              ? "is required, and must be an offset or latest"
              : "must be an offset or latest, not " + Problem.quote(text));
    }
    return Start.offset(call.queryNumber("before", 0, Long.MAX_VALUE, 0));
  }

  private static long trim(Call call, TopicRecord topic, Request request) {
    Leaders.Result<Trimmed> result =
        Leaders.ask(
            call,
            topic,
            List.of(request.partition()),
            Leaders.UNTIL_FAILOVER,
            (leader, _) -> OPERATION.send(call, leader, request, TIMEOUT).thenApply(List::of));
    Trimmed trimmed = result.answers().get(request.partition());
    if (trimmed == null) {
      throw Problem.outcomeUnknown(
          "the records before offset %d may or may not be deleted: %s"
              .formatted(request.before(), result.failures().get(request.partition())));
    }
    return trimmed.logStartOffset();
  }

  private static Trimmed answer(Call call, Request request) {
    PartitionId id = new PartitionId(new TopicId(request.topic()), request.partition());
    Map<PartitionId, TrimResult> results =
        Await.change(call.admin().deleteRecords(call.caller(), Map.of(id, request.before())));
    return switch (Objects.requireNonNull(results.get(id))) {
      case TrimResult.Trimmed trimmed -> new Trimmed(id.index(), trimmed.logStartOffset());
      case TrimResult.NotWriter _ ->
          throw Problem.unavailable("node " + call.self() + " is not its leader now");
      case TrimResult.OutOfRange range ->
          throw Problem.unavailable("the high watermark is now " + range.highWatermark());
      case TrimResult.NotAllowed refusal -> throw Problem.unavailable(refusal.message());
      case TrimResult.Failed failed -> throw Problem.outcomeUnknown(failed.message());
    };
  }
}
