package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ProduceLoad;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.Fault;
import io.floe.multijvm.fault.Faults;
import io.floe.multijvm.fault.Proof;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// `floe bench links`: three nodes lose all links to each other for some seconds, under load. It
/// measures from the return of the links until every partition has acknowledged a new record. The
/// segments are small, so that writes also need the metadata quorum.
public final class LinksBenchmark {
  private static final int NODES = 3;
  private static final int PARTITIONS = 12;
  private static final int OUTAGE_SECONDS = 7;
  private static final double RESUME_SECONDS_MAX = 3;
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String TOPIC = "links";
  private static final String RESUME = "seconds until every partition acknowledges";
  private static final ProduceLoad ONE_EACH = new ProduceLoad(1024, 1, PARTITIONS, 1, 1);

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private LinksBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new LinksBenchmark(context).run();
  }

  private Report run() throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    String[] flags = context.options().nodeFlags(FloeServer.FLAGS).split(" +", -1);
    Network network = Networks.open();
    try (TestCluster cluster =
        new TestCluster(
            network,
            context.scratch().directory("floe"),
            ClusterOptions.of(NODES).withJavaOptions(flags))) {
      if (!network.canDrop()) {
        throw new BenchException("cutting links needs network namespaces: run it as root");
      }
      cluster.form(NODES);
      String bootstrap =
          cluster.ids().stream().map(cluster::kafka).collect(Collectors.joining(","));
      try (ClusterConnection connection = ClusterConnection.connect(bootstrap)) {
        var _ =
            connection.topics().create(TOPIC, PARTITIONS, NODES, Map.of("segment.bytes", "262144"));
        Faults faults = new Faults(cluster);
        for (int round = 0; round < context.options().rounds(); round++) {
          measure("all packets dropped", faults.cutAll(), connection, bootstrap);
          measure("TCP dropped", faults.withoutControl(), connection, bootstrap);
          measure("UDP dropped", faults.withoutData(cluster.ids()), connection, bootstrap);
        }
      }
    }
    return new Report(
        "links",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of("outage", outage().toSeconds() + " s"),
        log.series(),
        List.of(),
        log.series().stream().map(each -> Limit.atMost(each, RESUME_SECONDS_MAX)).toList());
  }

  private Duration outage() {
    return Duration.ofSeconds(context.options().seconds(OUTAGE_SECONDS));
  }

  private void measure(String title, Fault fault, ClusterConnection connection, String bootstrap)
      throws IOException, InterruptedException {
    context.progress().step(title);
    try (PartitionProbe load = new PartitionProbe(bootstrap, TOPIC, PARTITIONS)) {
      load.awaitAcknowledged(PARTITIONS, LIMIT);
      Thread.sleep(STEADY);
      fault.inject();
      Thread.sleep(outage());
      long returnedNanos = System.nanoTime();
      Proof proof = fault.end();
      if (!proof.isBitten()) {
        throw new BenchException("the fault had no effect: " + proof.evidence());
      }
      connection.loadGenerator(TOPIC).produceToEveryPartition(ONE_EACH, LIMIT);
      log.add(title, FloeServer.NAME, RESUME, (double) (System.nanoTime() - returnedNanos) / 1e9);
    }
  }
}
