package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The partitions of a topic, with the offsets that their leaders report.
final class Partitions {
  static final PeerOperation<Request, Response> OFFSETS =
      new PeerOperation<>("partition-offsets", Request.class, Response.class, Partitions::answer);

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// For a new leader to learn its open transactions.
  private static final long STABLE_WAIT_MILLIS = 1_000;

  private Partitions() {}

  record Request(UUID topic, List<Integer> partitions) {}

  record Response(List<Offsets> partitions) {}

  /// @param lastStableOffset null if it is not known in time
  record Offsets(
      int partition, long logStartOffset, long highWatermark, @Nullable Long lastStableOffset)
      implements Leaders.Answer {}

  record View(
      int partition,
      @Nullable Integer leader,
      int epoch,
      List<Integer> replicas,
      long logStartOffset,
      @Nullable Long highWatermark,
      @Nullable Long lastStableOffset,
      @Nullable Long records) {}

  static ApiResponse list(Call call) {
    TopicRecord topic = call.topic();
    Page<PartitionRecord> page =
        Page.byNumber(call, topic.partitions(), partition -> (long) partition.index());
    List<Integer> indexes = page.items().stream().map(PartitionRecord::index).toList();
    Map<Integer, Offsets> offsets = offsets(call, topic, indexes, Leaders.BRIEFLY).answers();
    return ApiResponse.ok(page.map(each -> view(call, topic, each, offsets.get(each.index()))));
  }

  static ApiResponse get(Call call) {
    TopicRecord topic = call.topic();
    PartitionRecord partition = named(call, topic);
    int index = partition.index();
    Offsets offsets = offsets(call, topic, List.of(index), Leaders.BRIEFLY).answers().get(index);
    return ApiResponse.ok(view(call, topic, partition, offsets));
  }

  /// The partition that the path names.
  static PartitionRecord named(Call call, TopicRecord topic) {
    int index = (int) call.pathNumber("partition", 0, Integer.MAX_VALUE);
    PartitionRecord partition = topic.partition(index);
    if (partition == null) {
      throw new Problem(
          404,
          "unknown-partition",
          "topic %s has partitions 0 to %d, not %d"
              .formatted(Problem.quote(topic.name()), topic.partitions().size() - 1, index));
    }
    return partition;
  }

  static Leaders.Result<Offsets> offsets(
      Call call, TopicRecord topic, List<Integer> partitions, Duration retryTime) {
    return Leaders.ask(
        call,
        topic,
        partitions,
        retryTime,
        (leader, led) ->
            OFFSETS
                .send(call, leader, new Request(topic.id().value(), led), TIMEOUT)
                .thenApply(Response::partitions));
  }

  static Problem outOfRange(String field, long offset, long logStartOffset, long highWatermark) {
    return new Problem(
            416,
            "offset-out-of-range",
            "offset %d is outside the log, which starts at %d and has the high watermark %d"
                .formatted(offset, logStartOffset, highWatermark))
        .with("field", field)
        .with("logStartOffset", logStartOffset)
        .with("highWatermark", highWatermark);
  }

  private static Response answer(Call call, Request request) {
    List<CompletableFuture<Offsets>> offsets = new ArrayList<>();
    for (int partition : request.partitions()) {
      PartitionLog log = Leaders.local(call, request.topic(), partition);
      if (log != null) {
        offsets.add(offsets(log));
      }
    }
    return new Response(offsets.stream().map(CompletableFuture::join).toList());
  }

  private static CompletableFuture<Offsets> offsets(PartitionLog log) {
    return log.exactLastStableOffset()
        .copy()
        .orTimeout(STABLE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .handle(
            (stable, _) -> {
              long start = log.logStartOffset();
              return new Offsets(
                  log.id().index(),
                  start,
                  log.highWatermark(),
                  stable == null ? null : Long.valueOf(Math.max(start, stable)));
            });
  }

  private static View view(
      Call call, TopicRecord topic, PartitionRecord asked, @Nullable Offsets offsets) {
    // The leader may have changed while it was asked.
    MetadataState state = call.metadata();
    PartitionRecord partition =
        Objects.requireNonNullElse(
            state.partition(new PartitionId(topic.id(), asked.index())), asked);
    NodeRecord leader = call.node().log().leader(state, partition);
    return new View(
        partition.index(),
        leader == null ? null : leader.id().value(),
        partition.last().epoch(),
        partition.last().holders().stream().map(replica -> replica.node().value()).toList(),
        offsets == null ? partition.logStartOffset() : offsets.logStartOffset(),
        offsets == null ? null : offsets.highWatermark(),
        offsets == null ? null : offsets.lastStableOffset(),
        offsets == null
            ? null
            : OffsetGaps.of(partition).count(offsets.logStartOffset(), offsets.highWatermark()));
  }
}
