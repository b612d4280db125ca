package io.floe.bench.node;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.floe.bench.BenchException;
import io.floe.bench.report.Limit;
import io.floe.bench.tables.OrderFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.nio.charset.StandardCharsets;
import java.util.DoubleSummaryStatistics;
import java.util.Map;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/// The node's largest live heap during a backfill, and during one of ten times the size. A table
/// keeps nothing between rounds, so full collections are forced while it works.
final class TableHeap {
  private static final String HEAP = "live heap MiB";
  private static final String GROWTH = "growth at ten times the size";
  private static final int SAMPLE_MILLIS = 300;

  /// The four row groups that a round may buffer.
  private static final int GROWTH_MIB_MAX = 64;

  private final TableRun run;
  private final FloeServer node;
  private final MemoryMXBean memory;
  private final MemoryPoolMXBean oldGeneration;

  private TableHeap(TableRun run, FloeServer node, MBeanServerConnection beans) throws IOException {
    this.run = run;
    this.node = node;
    memory = ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class);
    oldGeneration =
        ManagementFactory.getPlatformMXBeans(beans, MemoryPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("G1 Old Gen"))
            .findAny()
            .orElseThrow();
  }

  static void measure(TableRun run, FloeServer node) throws IOException, InterruptedException {
    try (JMXConnector jmx = JMXConnectorFactory.connect(startAgent(node.pid()))) {
      var heap = new TableHeap(run, node, jmx.getMBeanServerConnection());
      heap.compare("append", run.size(300_000));
      // The smaller backfill already fills a round.
      heap.compare("upsert", run.size(500_000));
    }
  }

  private static JMXServiceURL startAgent(long pid) throws IOException {
    try {
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
      try {
        return new JMXServiceURL(jvm.startLocalManagementAgent());
      } finally {
        jvm.detach();
      }
    } catch (AttachNotSupportedException e) {
      throw new BenchException("the node's heap cannot be measured: " + e.getMessage(), e);
    }
  }

  private void compare(String mode, int rows) throws InterruptedException {
    String workload = "backfill of an " + mode + " table";
    run.log().add(workload, "before", HEAP, liveMiB());
    double small = peakMiB(workload, mode, rows);
    double large = peakMiB(workload, mode, 10 * rows);
    run.log().add(workload, GROWTH, HEAP, large - small);
    run.limits().add(Limit.atMost(run.log().get(workload, GROWTH, HEAP), GROWTH_MIB_MAX));
  }

  private double peakMiB(String workload, String mode, int rows) throws InterruptedException {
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
            samples.accept(liveMiB());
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

  /// A full collection moves all that lives to the old generation.
  private double liveMiB() {
    memory.gc();
    return oldGeneration.getCollectionUsage().getUsed() / 0x1p20;
  }
}
