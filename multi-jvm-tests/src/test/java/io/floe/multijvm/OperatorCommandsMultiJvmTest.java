package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.BitFlips;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `floe segment verify`, `floe doctor` and `floe cluster` with `rebalance`, `force-seal`, `drain`
/// and `remove-node`, as operators use them.
@Tag("full")
final class OperatorCommandsMultiJvmTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /// In a line of `floe segment list --json`: a copy at node 3, which may be `3(down)`.
  private static final Pattern HELD_BY_3 = Pattern.compile("\"copies\":\\[[^\\]]*\"3\\b");

  /// Of one [#produce].
  private static final int RECORDS = 240;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private interface Attempt {
    boolean succeeds() throws Exception;
  }

  private static void eventually(Attempt attempt) throws Exception {
    Waits.await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).until(attempt::succeeds);
  }

  private static void createTopic(String node) throws Exception {
    eventually(
        () ->
            Commands.floe(
                        "",
                        "topic",
                        "create",
                        "t",
                        "--partitions",
                        "6",
                        "--replicas",
                        "3",
                        "--config",
                        "segment.bytes=1024",
                        "-b",
                        node)
                    .exitCode()
                == 0);
  }

  private static void produce(String node) throws Exception {
    for (int i = 0; i < 4; i++) {
      Commands.floe(("x".repeat(200) + "\n").repeat(RECORDS / 4), "produce", "t", "-b", node).ok();
    }
  }

  /// A node takes the place of another one, which is emptied and goes for good.
  @Test
  void aNodeIsDrainedFoundEmptyByTheDoctorAndRemoved() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    String node = cluster.kafka(1);
    createTopic(node);
    produce(node);
    cluster.launch(4).awaitReady(TestCluster.READY_LIMIT);

    Commands.Result early = Commands.floe("", "cluster", "remove-node", "3", "-b", node);
    assertThat(early.exitCode()).isNotZero();
    assertThat(early.err()).contains("holds segment");
    assertThat(Commands.floe("", "cluster", "drain", "3", "-b", node).ok().out())
        .contains("node 3 drains");
    long beganNanos = System.nanoTime();
    String healthy = awaitHealthy(node, "node 3 is drained and holds no replicas");
    System.out.printf(
        "RESULT node 3 was empty %d ms after it began to drain%n",
        (System.nanoTime() - beganNanos) / 1_000_000);
    assertThat(healthy).contains("it is safe to stop and to remove: floe cluster remove-node 3");
    String http = String.valueOf(cluster.node(1).awaitReady(LIMIT).http());
    eventually(
        () ->
            Commands.floe("", "doctor", "--http", http)
                .out()
                .equals(Commands.floe("", "doctor", "-b", node).out()));
    assertThat(Commands.floe("", "doctor", "--http", http, "-b", node).exitCode()).isEqualTo(2);
    assertThat(segments(node)).as("of node 3").noneMatch(line -> HELD_BY_3.matcher(line).find());

    Commands.floe("", "cluster", "remove-node", "3", "-b", node).ok();
    int code = cluster.node(3).awaitExit(TestCluster.READY_LIMIT);
    cluster.forget(3);
    System.out.println("RESULT the process of the removed node ended by itself with " + code);
    assertThat(awaitHealthy(node, "safe to stop")).doesNotContain("node 3");
    produce(node);
    assertThat(Commands.floe("", "consume", "t", "--until-end", "-b", node).ok().lines())
        .hasSize(2 * RECORDS);
    assertThat(cluster.deaths()).isNull();
  }

  /// Waits until the doctor has nothing to complain of, and says something.
  private static String awaitHealthy(String node, String what) throws Exception {
    AtomicReference<String> said = new AtomicReference<>("");
    eventually(
        () -> {
          Commands.Result result = Commands.floe("", "doctor", "-b", node);
          said.set(result.out());
          return result.exitCode() == 0 && result.out().contains(what);
        });
    return said.get();
  }

  private static List<String> segments(String node) throws Exception {
    return Commands.floe("", "segment", "list", "--topic", "t", "--json", "-b", node).ok().lines();
  }

  @Test
  void verifyFindsDamageRebalanceMovesAndForceSealRefuses() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    String node = cluster.kafka(1);
    createTopic(node);
    produce(node);
    eventually(() -> Commands.floe("", "segment", "verify", "--all", "-b", node).exitCode() == 0);
    String sound = Commands.floe("", "segment", "verify", "t", "-b", node).ok().out();
    assertThat(sound).contains("all are healthy", "replicas of open segments");

    List<BitFlips.Flipped> flipped =
        BitFlips.in(cluster.dataDir(2).resolve("store"), new Random(1), 1, 0, true);
    assertThat(flipped).hasSize(1);
    Commands.Result damaged = Commands.floe("", "segment", "verify", "t", "--json", "-b", node);
    assertThat(damaged.exitCode()).isEqualTo(1);
    assertThat(damaged.out())
        .contains("\"sound\":false", "\"verdict\":\"DAMAGED\"", "\"node\":2")
        .contains("\"segment\":" + flipped.getFirst().segment());
    eventually(() -> Commands.floe("", "segment", "verify", "t", "-b", node).exitCode() == 0);
    assertThat(Commands.floe("", "segment", "verify", "-b", node).exitCode()).isEqualTo(2);
    Commands.Result mistyped = Commands.floe("", "segment", "verify", "nosuch", "-b", node);
    assertThat(mistyped.err()).contains("there is no such topic");
    assertThat(mistyped.out()).isEmpty();

    // All leaders of a node that dies go to the others.
    Commands.floe("", "topic", "create", "solo", "--partitions=6", "--replicas=1", "-b", node).ok();
    cluster.kill(3);
    eventually(
        () ->
            Commands.floe("", "segment", "list", "--topic", "t", "--json", "-b", node)
                .ok()
                .lines()
                .stream()
                .filter(line -> line.contains("\"endOffset\":null"))
                .noneMatch(line -> line.contains("\"writer\":3")));
    giveUpWhatOnlyNode3Has(node);
    cluster.launch(3);
    cluster.awaitAllReady();
    eventually(
        () ->
            Commands.floe("", "cluster", "rebalance", "--dry-run", "-b", node)
                .ok()
                .out()
                .contains("to node 3"));
    Commands.Result moved =
        Commands.floe("", "cluster", "rebalance", "--parallel", "2", "-b", node);
    assertThat(moved.ok().out()).contains("to node 3: made", " moves are made");
    assertThat(Commands.floe("", "cluster", "rebalance", "--dry-run", "-b", node).ok().out())
        .contains("even");

    Commands.Result refused = Commands.floe("", "cluster", "force-seal", "t", "0", "-b", node);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.out()).contains("ENOUGH REPLICAS ANSWER");
    assertThat(refused.err()).contains("nothing was changed; add --accept-loss");
    Commands.Result unneeded =
        Commands.floe(
            "",
            "cluster",
            "force-seal",
            "t",
            "0",
            "--accept-loss",
            "--reason",
            "a test",
            "-b",
            node);
    assertThat(unneeded.exitCode()).isNotZero();
    assertThat(unneeded.err()).contains("nothing has to be given up");
    assertThat(
            Commands.floe("", "cluster", "force-seal", "t", "0", "--accept-loss", "-b", node)
                .exitCode())
        .isEqualTo(2);
  }

  private static void giveUpWhatOnlyNode3Has(String node) throws Exception {
    Commands.Result asked =
        Commands.floe("", "cluster", "force-seal", "--lost-node", "3", "-b", node);
    assertThat(asked.exitCode()).isEqualTo(1);
    assertThat(asked.out())
        .contains("partitions lose records with node 3", "solo-", "NO REPLICA IS LEFT")
        .doesNotContain("  t-");
    assertThat(asked.err()).contains("nothing was changed; add --accept-loss");
    Commands.Result given =
        Commands.floe(
            "",
            "cluster",
            "force-seal",
            "--lost-node=3",
            "--accept-loss",
            "--reason=a test",
            "-b",
            node);
    assertThat(given.ok().out()).contains("sealed by force at offset 0; the log continues at");
    assertThat(Commands.floe("", "cluster", "force-seal", "--lost-node=3", "-b", node).ok().out())
        .contains("nothing is lost with node 3");
    Commands.floe("", "topic", "delete", "solo", "-b", node).ok();
  }
}
