package io.floe.bench.node;

import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import io.floe.bench.tables.OrderFormat;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The CPU time that a table and Iceberg's Connect sink need for the same backlog. The backlog is
/// written in a transaction, so that producing it is not counted.
final class TableConversion {
  private static final String TABLE = "table (node)";
  private static final String SINK = "Connect sink (worker and node)";
  private static final String WORKER = "Connect sink (worker alone)";
  private static final String RATE = "rows/CPU-second";
  private static final int WARM_UP_ROUNDS = 4;
  private static final int POLL_MILLIS = 200;

  private final TableRun run;
  private final FloeServer node;
  private final IcebergSink sink;
  private final String workload;
  private final int rows;
  private long tableRows;

  private TableConversion(TableRun run, FloeServer node, IcebergSink sink, OrderFormat format) {
    this.run = run;
    this.node = node;
    this.sink = sink;
    rows = run.size(400_000);
    workload = rows + " rows from " + format.title();
  }

  static void measure(TableRun run, FloeServer node) throws IOException, InterruptedException {
    try (TableTopic avro = topic(node, IcebergSink.TOPIC_PREFIX, OrderFormat.AVRO);
        TableTopic protobuf = topic(node, IcebergSink.TOPIC_PREFIX, OrderFormat.PROTOBUF)) {
      try (IcebergSink sink = new IcebergSink(run.context(), node)) {
        for (OrderFormat format : OrderFormat.values()) {
          try (TableTopic table = topic(node, "table-", format)) {
            new TableConversion(run, node, sink, format)
                .compare(table, format == OrderFormat.AVRO ? avro : protobuf);
          }
        }
      }
      avro.delete();
      protobuf.delete();
    }
  }

  private static TableTopic topic(FloeServer node, String prefix, OrderFormat format) {
    String name = prefix + format.name();
    var topic =
        new TableTopic(
            node.bootstrap(),
            node.http(),
            name,
            format,
            OrderFormat.ALL_FIELDS,
            Map.of("transactional.id", name));
    topic.producer().initTransactions();
    return topic;
  }

  private void compare(TableTopic ofTable, TableTopic ofSink)
      throws IOException, InterruptedException {
    ofTable.set(
        Map.of(
            "floe.table",
            "append",
            "floe.table.interval.ms",
            Integer.toString(IcebergSink.INTERVAL_MILLIS)));
    run.interleave(
        workload,
        WARM_UP_ROUNDS,
        List.of(results -> byTable(ofTable, results), results -> bySink(ofSink, results)));
    run.compare(workload, RATE, TABLE, SINK, Direction.AT_LEAST, 1.5);
    run.compare(workload, RATE, TABLE, WORKER, Direction.NONE, 0);
    ofTable.dropTable();
    ofTable.delete();
  }

  private void byTable(TableTopic topic, RoundLog results)
      throws IOException, InterruptedException {
    hideBacklog(topic);
    tableRows += rows;
    CpuTime before = CpuTime.of(node.pids());
    topic.producer().commitTransaction();
    TableTopic.await(TABLE, POLL_MILLIS, () -> topic.hasRows(tableRows));
    add(results, TABLE, CpuTime.of(node.pids()).since(before));
  }

  private void bySink(TableTopic topic, RoundLog results) throws IOException, InterruptedException {
    hideBacklog(topic);
    long expected = sink.rows() + rows;
    List<Long> worker = List.of(sink.pid());
    List<Long> both = List.of(sink.pid(), node.pid());
    CpuTime workerBefore = CpuTime.of(worker);
    CpuTime bothBefore = CpuTime.of(both);
    topic.producer().commitTransaction();
    TableTopic.await(SINK, POLL_MILLIS, () -> sink.rows() == expected);
    add(results, SINK, CpuTime.of(both).since(bothBefore));
    add(results, WORKER, CpuTime.of(worker).since(workerBefore));
  }

  private void hideBacklog(TableTopic topic) {
    topic.producer().beginTransaction();
    topic.write(rows);
  }

  private void add(RoundLog results, String contender, CpuTime cpu) {
    results.add(workload, contender, RATE, rows / (cpu.all().toNanos() / 1e9));
    results.add(workload, contender, "JIT % of the CPU time", cpu.compilingPercent());
  }
}
