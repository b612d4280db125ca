package io.floe.bench.node;

import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.bench.BenchException;
import io.floe.multijvm.net.CappedLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Consumers on links that replication and a repair fill. Each partition of an old topic gains a
/// second replica, which the next node copies without a throttle. Meanwhile producers write to
/// another topic at full speed, and consumers read the old one. The old topic has more than the
/// links can carry in a step, so neither the copying nor the consumers end early.
final class RepairLoad {
  private static final ProduceLoad LOAD = ServerWorkload.REPAIR.load;
  private static final int PARTITIONS_PER_NODE = 2;
  private static final Duration SPARE = Duration.ofSeconds(4);
  private static final Duration COPY_LIMIT = Duration.ofMinutes(1);

  /// Far more than idle nodes receive while the copying is awaited.
  private static final long COPYING_BYTES_PER_SECOND = RentedHardware.LINK_BYTES_PER_SECOND / 2;

  /// @param consumers with their result as the step's
  record Result(RentedMeter.Usage consumers, LoadResult producers) {}

  private RepairLoad() {}

  static Result run(
      RentedHardware hardware, RentedCluster cluster, LoadedTarget target, Duration step)
      throws IOException, InterruptedException {
    int nodes = cluster.hosts().count();
    String old = hardware.uncapped(() -> fill(target, nodes, step.plus(SPARE)));
    LoadGenerator producers = target.generator(ServerWorkload.REPAIR);
    LoadGenerator consumers = target.generator(old);
    target.target().reassign(old, replicas(nodes, 2));
    awaitCopying(hardware.links(), cluster.nodes(), target.name());
    CompletableFuture<LoadResult> produced = new CompletableFuture<>();
    RentedMeter.Usage usage =
        RentedMeter.measure(
            hardware,
            cluster,
            () ->
                target.measure(
                    () -> {
                      var _ =
                          produced.completeAsync(
                              () -> producers.produce(LOAD, step.plus(SPARE), _ -> {}));
                      try {
                        return consumers.consume(
                            PARTITIONS_PER_NODE, LoadedTarget.FETCH_BYTES, step, _ -> {});
                      } finally {
                        producers.stop();
                      }
                    }));
    return new Result(usage, produced.join());
  }

  private static String fill(LoadedTarget target, int nodes, Duration toCopy)
      throws IOException, InterruptedException {
    String topic = target.createAssigned("old", replicas(nodes, 1));
    LoadGenerator filler = target.generator(topic);
    long bytes = nodes * RentedHardware.LINK_BYTES_PER_SECOND * toCopy.toSeconds();
    LoadedTarget.fill(
        () -> filler.produce(LOAD, Duration.ofMillis(500), _ -> {}), bytes / LOAD.recordBytes());
    target.writeBack();
    return topic;
  }

  /// Every node leads as many partitions, and has as many replicas.
  private static Map<Integer, List<Integer>> replicas(int nodes, int count) {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < nodes * PARTITIONS_PER_NODE; partition++) {
      replicas.put(
          partition,
          IntStream.range(partition, partition + count).mapToObj(i -> i % nodes + 1).toList());
    }
    return replicas;
  }

  private static void awaitCopying(CappedLinks links, List<Integer> nodes, String name)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + COPY_LIMIT.toNanos();
    while (System.nanoTime() - endNanos < 0) {
      CappedLinks.Counters before = links.counters(nodes);
      Thread.sleep(250);
      if (links.counters(nodes).since(before).receivedBytes() > COPYING_BYTES_PER_SECOND / 4) {
        return;
      }
    }
    throw new BenchException(
        name + " did not begin to copy the new replicas in " + COPY_LIMIT.toSeconds() + " s");
  }
}
