package io.floe.tables.work;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.RecordCursor;
import io.floe.tables.files.LiveFile;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.Columns;
import io.floe.tables.rows.ReplacedColumns;
import io.floe.tables.rows.RowComparison;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// Compares the values of each row with the record at its offset.
///
/// It reads every file once, and holds rows until they fill its memory. It then reads the log at
/// their offsets, in order. A row without a record is left to [Verification].
final class ValueVerification {
  private static final long HELD_BYTES_MAX = 32 << 20;

  @FunctionalInterface
  interface Offsets {
    boolean contains(int partition, long offset);
  }

  private record Held(long offset, StructLike row) {}

  private final TableVersion table;
  private final TopicId topic;
  private final int problemsMax;
  private final Runnable onProgress;
  private final CommittedRecords log;
  private final RowComparison comparison;

  /// By partition.
  private final Map<Integer, Queue<Held>> held = new TreeMap<>();

  private final Set<String> problems = new LinkedHashSet<>();
  private long heldBytes;
  private int heldRows;
  private long unreadableRows;
  private String firstUnreadable = "";

  ValueVerification(TableVersion table, TopicId topic, int problemsMax, Runnable onProgress) {
    this.table = table;
    this.topic = topic;
    this.problemsMax = problemsMax;
    this.onProgress = onProgress;
    log = new CommittedRecords(table.context.host());
    comparison =
        new RowComparison(
            table.record.mode(),
            table.context.converter(table.record, table.base),
            table.base.schemas());
  }

  /// Returns the first differences among the rows at these offsets.
  List<String> run(List<LiveFile> files, Offsets offsets) {
    Schema schema = table.base.schema();
    int partitionAt = Columns.position(Columns.PARTITION, schema);
    int offsetAt = Columns.position(Columns.OFFSET, schema);
    ReplacedColumns replaced = table.columns().replaced();
    // A name begins with its commit's number, so neighbours have rows of nearby offsets.
    List<LiveFile> ordered = new ArrayList<>(files);
    ordered.sort(Comparator.comparing(file -> file.data().location()));
    for (int i = 0; i < ordered.size() && !hasEnough(); i++) {
      boolean isConverted = table.checkpoint.isConverted(ordered.get(i), replaced);
      table.parquet.scanLive(
          ordered.get(i),
          schema,
          row -> {
            int partition = row.get(partitionAt, Integer.class);
            long offset = row.get(offsetAt, Long.class);
            if (!hasEnough() && offsets.contains(partition, offset)) {
              if (!isConverted) {
                replaced.fill(row);
              }
              hold(partition, new Held(offset, row));
            }
          });
      onProgress.run();
    }
    compareHeld();
    problems.addAll(comparison.strayValues());
    return List.copyOf(problems);
  }

  /// Names the rows whose values could not be compared.
  List<String> warnings() {
    return unreadableRows == 0
        ? List.of()
        : List.of(
            "rows whose records can no longer be converted were not compared by value: %s, such as %s"
                .formatted(unreadableRows, firstUnreadable));
  }

  private void hold(int partition, Held row) {
    held.computeIfAbsent(
            partition, _ -> new PriorityQueue<>(Comparator.comparingLong(Held::offset)))
        .add(row);
    heldBytes += sizeBytes(row.row());
    heldRows++;
    if (heldBytes >= HELD_BYTES_MAX || heldRows >= table.context.limits().keys()) {
      compareHeld();
    }
  }

  private void compareHeld() {
    held.forEach(this::compare);
    held.clear();
    heldBytes = 0;
    heldRows = 0;
  }

  private void compare(int partition, Queue<Held> rows) {
    long end = rows.stream().mapToLong(Held::offset).max().orElse(0) + 1;
    while (!rows.isEmpty() && !hasEnough()) {
      CommittedRecords.Reached reached =
          log.read(
              new PartitionId(topic, partition),
              rows.element().offset(),
              end,
              record -> {
                dropBelow(record.offset(), rows);
                while (!rows.isEmpty() && rows.element().offset() == record.offset()) {
                  compare(partition, record, rows.remove().row());
                }
                return !hasEnough();
              });
      if (reached.obstacle() instanceof TableHost.Unavailable(String reason)) {
        throw TableFailures.unavailable("partition " + partition + " cannot be read: " + reason);
      }
      dropBelow(
          reached.obstacle() instanceof TableHost.Lost lost
              ? lost.nextOffset()
              : reached.nextOffset(),
          rows);
      onProgress.run();
    }
  }

  private void compare(int partition, RecordCursor record, StructLike row) {
    switch (comparison.compare(partition, record, row)) {
      case RowComparison.Same _ -> {}
      case RowComparison.Different(String problem) -> problems.add(problem);
      case RowComparison.Unreadable(String problem) -> {
        if (unreadableRows++ == 0) {
          firstUnreadable = problem;
        }
      }
    }
  }

  private boolean hasEnough() {
    return problems.size() >= problemsMax;
  }

  private static void dropBelow(long offset, Queue<Held> rows) {
    while (!rows.isEmpty() && rows.element().offset() < offset) {
      rows.remove();
    }
  }

  /// An estimate of the heap that a value takes, with the reference to it.
  private static long sizeBytes(@Nullable Object value) {
    return switch (value) {
      case null -> 8;
      case String text -> 48 + 2L * text.length();
      case ByteBuffer bytes -> 80L + bytes.remaining();
      case List<?> list -> 48 + list.stream().mapToLong(ValueVerification::sizeBytes).sum();
      case Map<?, ?> map ->
          128
              + map.entrySet().stream()
                  .mapToLong(each -> 48 + sizeBytes(each.getKey()) + sizeBytes(each.getValue()))
                  .sum();
      case StructLike struct -> {
        long sum = 64;
        for (int i = 0; i < struct.size(); i++) {
          sum += sizeBytes(struct.get(i, Object.class));
        }
        yield sum;
      }
      default -> 32;
    };
  }
}
