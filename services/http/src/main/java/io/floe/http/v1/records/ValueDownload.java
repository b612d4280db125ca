package io.floe.http.v1.records;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.LogSlice;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Serves the value of one record as a file.
///
/// The leader sends the record's batch as it is stored. A batch always fits in a message between
/// nodes, which a decompressed value need not.
final class ValueDownload {
  private static final String BATCH_PATH = Route.PEER_PREFIX + "batch";
  private static final String MEDIA_TYPE = "application/octet-stream";

  static final Route BATCH_ROUTE =
      Route.of("POST", BATCH_PATH, Rule.BETWEEN_NODES, ValueDownload::answer);

  private ValueDownload() {}

  /// @param isolation null from a node of a release without transactions
  record Request(UUID topic, int partition, long offset, @Nullable Isolation isolation) {}

  private record Batch(int partition, ApiResponse response) implements Leaders.Answer {}

  static ApiResponse download(Call call) {
    TopicRecord topic = call.topic();
    int partition = Partitions.named(call, topic).index();
    long offset = call.pathNumber("offset", 0, Long.MAX_VALUE);
    call.requireWithin(QuotaKind.FETCH_BYTES);
    byte[] body =
        Json.write(new Request(topic.id().value(), partition, offset, ReadOptions.isolation(call)));
    ApiRequest request = new ApiRequest(call.caller(), "POST", BATCH_PATH, Json.MEDIA_TYPE, body);
    ApiResponse batch =
        Leaders.ask(
                call,
                topic,
                List.of(partition),
                Leaders.UNTIL_FAILOVER,
                (leader, _) ->
                    ReadSlots.SHARED
                        .start(() -> call.send(leader, request, LeaderRead.TIMEOUT))
                        .thenApply(response -> List.of(batch(partition, response))))
            .require(partition)
            .response();
    if (!batch.isSuccess()) {
      return batch;
    }
    byte[] value = valueIn(ByteBuffer.wrap(batch.body()), offset);
    if (value == null) {
      return new ApiResponse(204, Map.of(), new byte[0]);
    }
    call.charge(QuotaKind.FETCH_BYTES, value.length);
    // A topic's name has only letters, digits, dots, underscores and hyphens.
    return ApiResponse.of(200, MEDIA_TYPE, value)
        .withHeader(
            "Content-Disposition",
            "attachment; filename=\"%s-%d-%d.bin\"".formatted(topic.name(), partition, offset));
  }

  private static Batch batch(int partition, ApiResponse response) {
    if (response.status() == 503 || response.status() == 504) {
      throw Problem.of(response);
    }
    return new Batch(partition, response);
  }

  private static byte @Nullable [] valueIn(ByteBuffer batch, long offset) {
    String damage = PartitionScanner.damageOf(batch, 0);
    if (damage != null) {
      throw damaged(offset, damage);
    }
    try {
      return SharedReaders.<byte @Nullable []>read(batch, 0, records -> valueIn(records, offset));
    } catch (InvalidBatchException e) {
      throw damaged(offset, String.valueOf(e.getMessage()));
    } catch (CodecUnavailableException e) {
      throw Problem.unavailable(String.valueOf(e.getMessage()));
    }
  }

  private static byte @Nullable [] valueIn(RecordCursor record, long offset) {
    while (record.next()) {
      if (record.offset() == offset) {
        if (!record.hasValue()) {
          return null;
        }
        ByteBuffer value = ByteBuffer.allocate(record.valueSize());
        record.copyValue(value);
        return value.array();
      }
    }
    throw Problem.unknown("record", offset);
  }

  private static ApiResponse answer(Call call) {
    Request request = Json.read(call.request().body(), Request.class);
    PartitionLog log = Leaders.local(call, request.topic(), request.partition());
    if (log == null) {
      throw Problem.unavailable("node " + call.self() + " is not its leader now");
    }
    long offset = request.offset();
    Isolation isolation =
        Objects.requireNonNullElse(request.isolation(), Isolation.READ_UNCOMMITTED);
    return switch (Await.read(log.read(offset, PartitionScanner.ONE_BATCH, isolation))) {
      case LogRead.Batches batches -> {
        log.countDelivered(batches.slice().sizeBytes());
        byte[] batch = copy(batches);
        ByteBuffer bytes = ByteBuffer.wrap(batch);
        // The receiver reports damage, which may be in the fields that hide a batch.
        if (!VisibleBatches.of(batches.aborts()).contains(bytes, 0)
            && PartitionScanner.damageOf(bytes, 0) == null) {
          throw Problem.unknown("record", offset);
        }
        yield ApiResponse.of(200, MEDIA_TYPE, batch);
      }
      case LogRead.AtEnd end when end.highWatermark() > offset ->
          throw Problem.unknown("record", offset);
      case LogRead.AtEnd _
          when isolation == Isolation.READ_COMMITTED
              && log.highWatermark() > offset
              && log.lastStableOffset() <= offset ->
          throw new Problem(
              409,
              "unstable-record",
              "offset %d is not stable until an open transaction ends; read it with isolation=read_uncommitted"
                  .formatted(offset));
      case LogRead.AtEnd _ when log.highWatermark() > offset ->
          throw Problem.unavailable("offset " + offset + " is not on the leader's disk yet");
      case LogRead.AtEnd _, LogRead.OutOfRange _ ->
          throw Partitions.outOfRange("offset", offset, log.logStartOffset(), log.highWatermark());
      case LogRead.Damaged damaged -> throw damaged(offset, damaged.message());
      case LogRead.Failed failed -> throw Problem.unavailable(failed.message());
    };
  }

  private static byte[] copy(LogRead.Batches batches) {
    try (LogSlice slice = batches.slice()) {
      return ByteBuffer.allocate(slice.sizeBytes()).put(slice.asBuffer()).array();
    } catch (IOException e) {
      throw Problem.unavailable("cannot read the batch: " + e.getMessage());
    }
  }

  private static Problem damaged(long offset, String cause) {
    return new Problem(409, "damaged-record", "offset " + offset + " is damaged: " + cause);
  }
}
