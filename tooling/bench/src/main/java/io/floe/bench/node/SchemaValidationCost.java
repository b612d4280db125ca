package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;

/// The throughput of one unthrottled producer, with `floe.schema.validation=id` and without.
final class SchemaValidationCost {
  private static final String WORKLOAD = "produce with floe.schema.validation";
  private static final String RATE = "records/s";
  private static final String CPU = "node's CPU µs/record";
  private static final String ID = "id";
  private static final String OFF = "off";

  private SchemaValidationCost() {}

  static void measure(TableRun run, FloeServer node) throws IOException, InterruptedException {
    int records = run.size(2_000_000);
    run.interleave(
        WORKLOAD,
        1,
        List.of(
            results -> produce(node, ID, records, results),
            results -> produce(node, OFF, records, results)));
    run.compare(WORKLOAD, RATE, ID, OFF, Direction.AT_LEAST, 0.95);
    run.compare(WORKLOAD, CPU, ID, OFF, Direction.NONE, 0);
  }

  private static void produce(FloeServer node, String mode, int records, RoundLog results)
      throws IOException, InterruptedException {
    String name = "validation-" + mode;
    try (TableTopic topic = new TableTopic(node, name, Map.of())) {
      topic.set(Map.of("floe.schema.validation", mode));
      byte[][] values = Stream.generate(topic::nextValue).limit(1_000).toArray(byte[][]::new);
      topic.write(1);
      CpuTime before = CpuTime.of(node.pids());
      long began = System.nanoTime();
      for (int i = 0; i < records; i++) {
        topic.send(null, values[i % values.length], () -> {});
      }
      topic.awaitAcknowledged();
      results.add(WORKLOAD, mode, RATE, records / ((System.nanoTime() - began) / 1e9));
      results.add(
          WORKLOAD,
          mode,
          CPU,
          CpuTime.of(node.pids()).since(before).all().toNanos() / 1e3 / records);
      if (refusesPlainValue(topic, name) != mode.equals(ID)) {
        throw new BenchException("floe.schema.validation=" + mode + " was not in force");
      }
      topic.delete();
    }
  }

  private static boolean refusesPlainValue(TableTopic topic, String name)
      throws InterruptedException {
    try {
      topic.producer().send(new ProducerRecord<>(name, new byte[] {'x'})).get();
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof InvalidRecordException;
    }
  }
}
