package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the tests of compaction on whole nodes do with keyed records.
final class CompactedTopics {
  /// Only a request starts a pass.
  static final Map<String, String> ON_REQUEST =
      Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1");

  static final String QUICK = "floe.compaction { check-interval = 100 ms, delete-delay = 0 s }\n";

  private CompactedTopics() {}

  static Map<String, String> with(Map<String, String> configs, String name, String value) {
    Map<String, String> all = new TreeMap<>(configs);
    all.put(name, value);
    return all;
  }

  /// @param record `key=value`, or `key` for a tombstone
  static ByteBuffer batch(long producer, int sequence, String record) {
    String[] parts = record.split("=", 2);
    return new BatchBuilder(Compression.NONE, 1 << 20)
        .begin(0)
        .producer(producer, (short) 0, sequence)
        .append(
            System.currentTimeMillis(),
            StandardCharsets.UTF_8.encode(parts[0]),
            parts.length == 1 ? null : StandardCharsets.UTF_8.encode(parts[1]))
        .build();
  }

  /// Retries as an idempotent producer does, and returns the offset.
  static long append(
      Supplier<@Nullable PartitionLog> leader, long producer, int sequence, String record) {
    return eventually(
        () -> {
          PartitionLog log = leader.get();
          return log != null
                  && TestNode.append(log, batch(producer, sequence, record)).join()
                      instanceof AppendResult.Acked acked
              ? acked.baseOffset()
              : null;
        });
  }

  static PartitionCompaction status(FloeNode node, PartitionId partition) {
    return eventually(
        () ->
            node
                .log()
                .admin()
                .compaction()
                .status(Caller.ANONYMOUS, partition.topic())
                .toCompletableFuture()
                .join()
                .stream()
                .filter(each -> each.partition() == partition.index())
                .findFirst()
                .orElse(null));
  }

  static long request(FloeNode node, PartitionId partition) {
    return eventually(
        () -> {
          long request = PartitionCompaction.Request.newId();
          AdminResult started =
              node.log()
                  .admin()
                  .compaction()
                  .start(Caller.ANONYMOUS, partition.topic(), Set.of(), request, false)
                  .toCompletableFuture()
                  .join();
          return started instanceof AdminResult.Done ? request : null;
        });
  }

  /// Requests a pass and returns the status after it.
  static PartitionCompaction compact(
      FloeNode node, PartitionId partition, PartitionCompaction.RequestState expected) {
    while (true) {
      long request = request(node, partition);
      PartitionCompaction after =
          eventually(
              () -> {
                PartitionCompaction status = status(node, partition);
                return switch (status.stateOf(request)) {
                  case PENDING, UNKNOWN -> null;
                  case ENDED, FAILED, LOST -> status;
                };
              });
      if (after.stateOf(request) != PartitionCompaction.RequestState.LOST) {
        assertThat(after.stateOf(request)).as("%s", after).isEqualTo(expected);
        return after;
      }
    }
  }

  static PartitionCompaction compact(FloeNode node, PartitionId partition) {
    return compact(node, partition, PartitionCompaction.RequestState.ENDED);
  }

  /// Every record that an uncommitted read returns, as `offset:key=value`.
  static List<String> records(Supplier<@Nullable PartitionLog> leader) {
    return eventually(
        () -> Optional.ofNullable(leader.get()).map(CompactedTopics::read).orElse(null));
  }

  private static @Nullable List<String> read(PartitionLog log) {
    List<String> records = new ArrayList<>();
    long end = log.highWatermark();
    for (long offset = log.logStartOffset(); offset < end; ) {
      if (!(log.read(offset, 1 << 20).join() instanceof LogRead.Batches batches)) {
        return null;
      }
      try (LogSlice slice = batches.slice()) {
        ByteBuffer bytes = slice.asBuffer();
        for (int at = bytes.position();
            at < bytes.limit();
            at += BatchHeader.sizeBytes(bytes, at)) {
          boolean isMarker = BatchHeader.isControl(bytes, at);
          RecordCursor record = new BatchReader(1 << 20).open(bytes, at);
          while (record.next()) {
            records.add(record.offset() + ":" + (isMarker ? "marker" : text(record)));
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      offset = batches.nextOffset();
    }
    return records;
  }

  private static String text(RecordCursor record) {
    String key = StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.key())).toString();
    ByteBuffer value = record.value();
    return value == null ? key : key + "=" + StandardCharsets.UTF_8.decode(value);
  }

  static void await(BooleanSupplier condition) {
    var _ = eventually(() -> condition.getAsBoolean() ? true : null);
  }
}
