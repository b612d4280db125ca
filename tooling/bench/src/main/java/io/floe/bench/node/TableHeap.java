package io.floe.bench.node;

import io.floe.bench.report.Limit;
import io.floe.bench.tables.OrderFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.DoubleSummaryStatistics;
import java.util.Map;

/// The node's largest live heap during a backfill, and during one of ten times the size. A table
/// keeps nothing between rounds, so full collections are forced while it works.
final class TableHeap {
  private static final String HEAP = "live heap MiB";
  private static final String GROWTH = "growth at ten times the size";
  private static final int SAMPLE_MILLIS = 200;

  /// The four row groups that a round may buffer.
  private static final int GROWTH_MIB_MAX = 64;

  private final TableRun run;
  private final FloeServer node;

  private TableHeap(TableRun run, FloeServer node) {
    this.run = run;
    this.node = node;
  }

  static void measure(TableRun run, FloeServer node) throws IOException, InterruptedException {
    var heap = new TableHeap(run, node);
    heap.compare("append", run.size(200_000));
    // The smaller backfill already fills a round.
    heap.compare("upsert", run.size(500_000));
  }

  private void compare(String mode, int rows) throws IOException, InterruptedException {
    String workload = "backfill of an " + mode + " table";
    run.log().add(workload, "before", HEAP, ProcessFigures.liveMiB(node.pid()));
    double small = peakMiB(workload, mode, rows);
    double large = peakMiB(workload, mode, 10 * rows);
    run.log().add(workload, GROWTH, HEAP, large - small);
    run.limits().add(Limit.atMost(run.log().get(workload, GROWTH, HEAP), GROWTH_MIB_MAX));
  }

  private double peakMiB(String workload, String mode, int rows)
      throws IOException, InterruptedException {
    run.context().progress().step(workload + ": " + rows + " rows");
    boolean isUpsert = mode.equals("upsert");
    var samples = new DoubleSummaryStatistics();
    try (TableTopic topic =
        new TableTopic(
            node.bootstrap(),
            node.http(),
            mode + rows,
            OrderFormat.AVRO,
            isUpsert ? 1 : OrderFormat.ALL_FIELDS,
            Map.of())) {
      if (isUpsert) {
        writeKeys(topic, rows, 1);
        writeKeys(topic, rows, 10);
      } else {
        topic.write(rows);
      }
      topic.set(Map.of("floe.table", mode));
      TableTopic.await(
          workload,
          SAMPLE_MILLIS,
          () -> {
            samples.accept(ProcessFigures.liveMiB(node.pid()));
            return topic.hasRows(rows);
          });
      topic.dropTable();
      topic.delete();
    }
    run.log().add(workload, rows + " rows", HEAP, samples.getMax());
    return samples.getMax();
  }

  private static void writeKeys(TableTopic topic, int keys, int step) {
    for (int key = 0; key < keys; key += step) {
      topic.send(("order-" + key).getBytes(StandardCharsets.US_ASCII), topic.nextValue(), () -> {});
    }
    topic.awaitAcknowledged();
  }
}
