package io.floe.multijvm;

import static io.floe.multijvm.cluster.TestCluster.READY_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ClusterHealth;
import io.floe.cli.process.Launcher;
import io.floe.model.metadata.FeatureLevel;
import io.floe.multijvm.check.LogCheck;
import io.floe.multijvm.check.Operation;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.BothWorkload;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.TopicWorkload;
import io.floe.multijvm.workload.Workload;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Real nodes of an earlier release and of today's code in one cluster.
@Tag("full")
final class RollingUpgradeMultiJvmTest {
  private static final String LEVEL_2_SETTING = "message.timestamp.type=LogAppendTime";
  private static final int HIGHEST = FeatureLevel.HIGHEST.number();
  private static final String TOO_OLD =
      "the cluster is at feature level "
          + HIGHEST
          + ", but this release of Floe supports only level 1";
  private static final int PROGRESS = 60;

  /// The load rolls several segments a second, and a node that lagged gets none for a minute or
  /// two.
  private static final Duration REPAIR_LIMIT = Duration.ofMinutes(8);

  /// Frequent snapshots, so that a node that is rolled back reads one of today's code.
  private static final ClusterOptions OPTIONS =
      ClusterOptions.of(3).with("floe.metadata.snapshot-entries", "50");

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// Outside the tests, whose time limit is not meant for a build.
  @BeforeAll
  static void buildReleases() throws Exception {
    for (Release release : Release.values()) {
      release.launcher();
    }
  }

  @Test
  void upgradesRollsBackAndFinalizesUnderLoadWithoutLosingARecord() throws Exception {
    Path old = Release.V0_1_0.launcher();
    Path today = Launcher.find();
    TestCluster cluster = fixture.onLoopback(OPTIONS);
    Stream.of(1, 2, 3).forEach(node -> cluster.install(node, old));
    cluster.form(3);
    assertThat(floe(cluster, "cluster", "upgrade", "status").err())
        .contains("every live node runs a release that supports only feature level 1");

    Workload workload = new BothWorkload(new TopicWorkload(200), new LogWorkload(100));
    try (History history = History.to(fixture.directory().resolve("history.ndjson"))) {
      Workload.Running load = workload.start(cluster, history, 1);
      load.awaitAcknowledged(PROGRESS, READY_LIMIT);
      long beganNanos = history.events().getLast().nanos();

      replace(cluster, load, 2, today);
      // Node 1, which the command connects to, is still old.
      assertThat(floe(cluster, "cluster", "upgrade", "finalize", "--yes").err())
          .contains("node 1 supports only feature level 1", "node 3 supports only feature level 1")
          .doesNotContain("node 2");
      replace(cluster, load, 3, today);
      replace(cluster, load, 1, today);
      assertThat(createLevel2Topic(cluster).err()).contains("floe cluster upgrade finalize");
      assertThat(floe(cluster, "cluster", "upgrade", "finalize").err()).contains("add --yes");

      replace(cluster, load, 2, old);
      assertThat(floe(cluster, "cluster", "upgrade", "status").ok().out())
          .contains("feature level 1\n", "node 2 supports only feature level 1");
      assertThat(refusalOfTheNodes(cluster)).contains("node 2 supports only feature level 1");
      replace(cluster, load, 2, today);
      rollBackAll(cluster, load, old);
      for (int node : List.of(1, 3, 2)) {
        replace(cluster, load, node, today);
      }

      assertThat(floe(cluster, "doctor").out()).contains("every node supports level " + HIGHEST);
      Commands.Result finalized = floe(cluster, "cluster", "upgrade", "finalize", "--yes").ok();
      assertThat(finalized.err()).contains("LogAppendTime", "cannot be undone");
      assertThat(finalized.out()).contains("now at feature level " + HIGHEST);
      createLevel2Topic(cluster).ok();
      assertThat(floe(cluster, "cluster", "upgrade", "finalize", "--json").ok().out())
          .contains("\"previousLevel\":" + HIGHEST + ",\"level\":" + HIGHEST);
      floe(cluster, "topic", "delete", "stamped").ok();
      load.awaitAcknowledged(PROGRESS, READY_LIMIT);

      awaitHealthy(cluster, 3);
      assertThat(cluster.stop(3, READY_LIMIT)).isZero();
      assertThat(refusedStart(cluster, 3, old)).contains("store.meta has format version 2");
      assertThat(refusedStart(cluster, 4, old)).contains(TOO_OLD);
      cluster.install(3, today);
      cluster.launch(3).awaitReady(READY_LIMIT);
      load.awaitAcknowledged(PROGRESS, READY_LIMIT);
      assertThat(Tool.retry(cluster, 1, READY_LIMIT, log -> log.cluster().describe()).nodes())
          .hasSize(3);

      assertThat(load.finish()).isEmpty();
      assertThat(cluster.deaths()).isNull();
      assertThat(workload.check(history.events())).isEmpty();
      printLongestPause(history.events(), beganNanos);
    }
    for (int node : cluster.ids()) {
      cluster.node(node).requestStop();
    }
    for (int node : cluster.ids()) {
      assertThat(cluster.stop(node, READY_LIMIT)).isZero();
      assertThat(Files.readString(cluster.log(node))).doesNotContain("unknown manifest");
    }
    assertThat(workload.examine(Stream.of(1, 2, 3).map(cluster::dataDir).toList())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"V0_2_0, 5", "V0_3_0, 10", "V0_4_0, 11"})
  void upgradesALaterReleaseUnderLoadRollsItBackAndFinalizes(Release release, int level)
      throws Exception {
    Path old = release.launcher();
    Path today = Launcher.find();
    TestCluster cluster = fixture.onLoopback(OPTIONS);
    Stream.of(1, 2, 3).forEach(node -> cluster.install(node, old));
    cluster.form(3);

    Workload workload = new BothWorkload(new TopicWorkload(200), new LogWorkload(100));
    try (History history = History.to(fixture.directory().resolve("history.ndjson"))) {
      Workload.Running load = workload.start(cluster, history, 1);
      load.awaitAcknowledged(PROGRESS, READY_LIMIT);
      replace(cluster, load, 2, today);
      replace(cluster, load, 3, today);
      replace(cluster, load, 1, today);
      rollBackAll(cluster, load, old);
      replace(cluster, load, 3, today);
      replace(cluster, load, 1, today);
      if (level < HIGHEST) {
        assertThat(floe(cluster, "cluster", "upgrade", "finalize", "--yes").err())
            .contains("node 2 supports only");
      }
      replace(cluster, load, 2, today);
      assertThat(floe(cluster, "cluster", "upgrade", "finalize", "--yes", "--json").ok().out())
          .contains("\"previousLevel\":" + level + ",\"level\":" + HIGHEST);
      load.awaitAcknowledged(PROGRESS, READY_LIMIT);
      if (level < HIGHEST) {
        assertThat(refusedStart(cluster, 4, old))
            .contains("the cluster is at feature level " + HIGHEST);
      }

      assertThat(load.finish()).isEmpty();
      assertThat(cluster.deaths()).isNull();
      assertThat(workload.check(history.events())).isEmpty();
    }
  }

  @Test
  void foundsAClusterAtALevelThatAnOldSeedCanRead() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(2));
    cluster.install(2, Release.V0_1_0.launcher());
    cluster.form(2);
    floe(cluster, "topic", "create", "plain").ok();
    assertThat(floe(cluster, "cluster", "upgrade", "status", "--json").ok().out())
        .contains("\"level\":1,\"targetLevel\":" + HIGHEST + ",\"canFinalize\":false");

    // The old node refuses forwarded requests, which must harm neither node.
    String http = cluster.node(1).awaitReady(READY_LIMIT).http();
    HttpProbe.await(http + "/readyz", 200);
    for (String list : List.of("nodes", "statistics", "groups", "topics/plain/partitions")) {
      HttpProbe.Reply reply = HttpProbe.get(http + "/v1/" + list);
      assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    }
    HttpProbe.Reply forwarded = HttpProbe.get(http + "/v1/nodes/2/process");
    assertThat(forwarded.status()).isEqualTo(503);
    assertThat(forwarded.body()).contains("node 2", "has no admin API");
    assertThat(cluster.deaths()).isNull();
  }

  /// Replaces a node's release as `docs/operating/upgrade.md` says.
  private static void replace(TestCluster cluster, Workload.Running load, int node, Path launcher)
      throws IOException, InterruptedException {
    awaitHealthy(cluster, node);
    assertThat(cluster.stop(node, READY_LIMIT)).isZero();
    cluster.install(node, launcher);
    cluster.launch(node).awaitReady(READY_LIMIT);
    load.awaitAcknowledged(PROGRESS, READY_LIMIT);
    System.out.println("node " + node + " runs " + launcher);
  }

  /// Afterwards the old release alone must lead the metadata and serve every record.
  private static void rollBackAll(TestCluster cluster, Workload.Running load, Path old)
      throws IOException, InterruptedException {
    rollBackAfterCrash(cluster, load, 2, old);
    replace(cluster, load, 3, old);
    replace(cluster, load, 1, old);
  }

  /// A killed node leaves records in its journal, which the old release must be able to recover.
  private static void rollBackAfterCrash(
      TestCluster cluster, Workload.Running load, int node, Path old)
      throws IOException, InterruptedException {
    awaitHealthy(cluster, node);
    load.awaitAcknowledged(PROGRESS, READY_LIMIT);
    cluster.kill(node);
    cluster.install(node, old);
    cluster.launch(node).awaitReady(READY_LIMIT);
    load.awaitAcknowledged(PROGRESS, READY_LIMIT);
  }

  /// No node is ever safe to stop, because the topic workload creates topics with one replica.
  private static void awaitHealthy(TestCluster cluster, int node)
      throws IOException, InterruptedException {
    Waits.awaitSlowly(REPAIR_LIMIT)
        .until(
            () -> Tool.retry(cluster, node, READY_LIMIT, log -> log.cluster().health()),
            ClusterHealth::isHealthy);
  }

  /// Asks without the command's own look at the status, as if a node was rolled back after it.
  private static String refusalOfTheNodes(TestCluster cluster)
      throws IOException, InterruptedException {
    return Tool.retry(
        cluster,
        1,
        READY_LIMIT,
        log -> {
          try {
            log.cluster().finalizeUpgrade(2);
            return "finalized";
          } catch (RemoteException refused) {
            return String.valueOf(refused.getMessage());
          }
        });
  }

  /// Returns what the node printed before it exited with an error.
  private static String refusedStart(TestCluster cluster, int node, Path launcher)
      throws IOException, InterruptedException {
    Path log = cluster.log(node);
    int before = Files.exists(log) ? Files.readString(log).length() : 0;
    cluster.install(node, launcher);
    assertThat(cluster.launch(node).awaitExit(READY_LIMIT)).isNotZero();
    cluster.forget(node);
    String printed = Files.readString(log).substring(before);
    System.out.println("old node " + node + " ends with: " + printed.lines().toList().getLast());
    return printed;
  }

  private static Commands.Result createLevel2Topic(TestCluster cluster)
      throws InterruptedException {
    return floe(cluster, "topic", "create", "stamped", "--config", LEVEL_2_SETTING);
  }

  private static Commands.Result floe(TestCluster cluster, String... arguments)
      throws InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", cluster.kafka(1)));
    return Commands.floe("", all.toArray(String[]::new));
  }

  /// A measurement and not an assertion, because it depends on the machine's load.
  private static void printLongestPause(List<Event> history, long sinceNanos) {
    List<Operation> acknowledged =
        Operation.of(history).stream()
            .filter(
                send -> send.function().equals(LogCheck.SEND) && send.outcome() == Event.Type.OK)
            .filter(send -> send.returnedNanos() >= sinceNanos)
            .sorted(Comparator.comparingLong(Operation::returnedNanos))
            .toList();
    Map<String, Long> lastByPartition = new HashMap<>();
    long longestNanos = 0;
    for (Operation send : acknowledged) {
      Long last = lastByPartition.put(send.key(), send.returnedNanos());
      longestNanos = Math.max(longestNanos, last == null ? 0 : send.returnedNanos() - last);
    }
    System.out.println(
        "RESULT rolling upgrade: "
            + acknowledged.size()
            + " records acknowledged; longest pause of a partition "
            + longestNanos / 1_000_000
            + " ms (target: 5000 ms)");
  }
}
