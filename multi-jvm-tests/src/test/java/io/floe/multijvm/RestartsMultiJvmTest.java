package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.Fault;
import io.floe.multijvm.fault.Faults;
import io.floe.multijvm.fault.Proof;
import io.floe.multijvm.matrix.RestartRun;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Walrus could not start a third time, and not at all after 6,000 commands. The long form is
/// `./floe dev matrix --minutes 0 --restarts 20`.
@Tag("full")
final class RestartsMultiJvmTest {
  private static final int COMMANDS = 6_500;
  private static final Duration CALL = Duration.ofSeconds(10);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void everyNodeStartsAgainAndAgainAfterThousandsOfCommands() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    RestartRun.Result result = new RestartRun(cluster, System.out::println).run(3, COMMANDS, 2);
    System.out.println("RESULT restarts: " + result);
    assertThat(result.findings()).isEmpty();
    assertThat(result.restarts()).isEqualTo(6);
    assertThat(result.logEntries()).isGreaterThan(COMMANDS);
    assertThat(result.snapshotIndex()).isGreaterThanOrEqualTo(5_000);
  }

  /// It cannot know what happened in between: it gets the state and starts over in its process.
  @Test
  void aNodeThatMissedMoreThanTheLogKeepsStartsOver() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3)
                // However long the changes take: a node that is removed restarts for that reason.
                .with("pekko.cluster.split-brain-resolver.stable-after", "10m")
                .with("floe.metadata.snapshot-entries", "100")
                .with("floe.metadata.tail-entries", "10"));
    cluster.form(3);
    Faults faults = new Faults(cluster);
    int sleeper = faults.leader() % 3 + 1;
    int other = sleeper % 3 + 1;
    long pid = cluster.node(sleeper).pid();
    long value = 1_000_000;
    try (NodeView view = new NodeView(cluster.kafka(other), CALL)) {
      assertThat(view.create("t", 3, 3, null)).isEqualTo(Errors.NONE);
      Fault pause = faults.pause(sleeper);
      pause.inject();
      for (int change = 0; change < 500; change++) {
        assertThat(view.alter("t", Long.toString(++value))).isEqualTo(Errors.NONE);
      }
      Proof proof = pause.end();
      assertThat(proof.isBitten()).as(proof.evidence()).isTrue();
    }
    String latest = Long.toString(value);
    Waits.awaitSlowly(TestCluster.READY_LIMIT)
        .alias("log of node " + sleeper)
        .until(
            () ->
                Files.readString(cluster.log(sleeper)).contains("received a metadata snapshot")
                    && latest.equals(shown(cluster, sleeper)));
    assertThat(cluster.node(sleeper).pid()).isEqualTo(pid);
    assertThat(cluster.deaths()).isNull();
  }

  private static @Nullable String shown(TestCluster cluster, int node) {
    try (NodeView view = new NodeView(cluster.kafka(node), CALL)) {
      return view.value("t");
    } catch (IOException startsOver) {
      return null;
    }
  }
}
