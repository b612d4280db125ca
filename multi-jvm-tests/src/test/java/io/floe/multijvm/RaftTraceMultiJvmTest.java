package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.Fault;
import io.floe.multijvm.fault.Faults;
import io.floe.spec.RaftTraceCheck;
import io.floe.spec.RaftTraceCheck.Accepted;
import io.floe.spec.RaftTraceCheck.Rejected;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the metadata members of real processes did, with elections, a kill and a restart, is a
/// behaviour of the TLA+ specification; with a line changed it is not.
@Tag("full")
final class RaftTraceMultiJvmTest {
  private static final Duration CALL = Duration.ofSeconds(6);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void whatRealNodesDidIsABehaviourOfTheSpecification() throws Exception {
    Path traces = Files.createDirectories(fixture.directory().resolve("traces"));
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3).withJavaOptions("-Dfloe.test.raft-trace=" + traces));
    cluster.form(3);
    Faults faults = new Faults(cluster);
    change(cluster, 1, "first");
    int leader = faults.leader();
    Fault kill = faults.kill(Set.of(leader));
    kill.inject();
    change(cluster, leader % 3 + 1, "second");
    kill.end();
    change(cluster, leader, "third");
    // The others hear of it, and all of it is on disk, before they end.
    Thread.sleep(1_000);
    cluster.ids().forEach(id -> cluster.node(id).close());

    List<String> trace = RaftTraces.merge(traces);
    Files.write(fixture.directory().resolve("trace.ndjson"), trace);
    RaftTraceCheck.Verdict verdict = RaftTraceCheck.check(trace);
    assertThat(verdict).isInstanceOf(Accepted.class);
    System.out.println("RESULT trace of real nodes: " + verdict);
    assertThat(actions(trace))
        .contains("BECOME_LEADER", "GRANT_VOTE", "CLIENT_REQUEST", "PERSISTED", "RESTART");

    // An acknowledgement before the sync: the follower's writes never end.
    String follower = "\"node\":\"" + (leader % 3 + 1) + "/";
    List<String> doctored =
        trace.stream()
            .filter(line -> !(line.contains("PERSISTED") && line.contains(follower)))
            .filter(line -> !(line.contains("PERSISTED") && line.contains("\"node\":\"" + leader)))
            .toList();
    assertThat(doctored).hasSizeLessThan(trace.size());
    assertThat(RaftTraceCheck.check(doctored)).isInstanceOf(Rejected.class);
  }

  private static void change(TestCluster cluster, int via, String topic)
      throws IOException, InterruptedException {
    Errors error = Errors.REQUEST_TIMED_OUT;
    try (NodeView view = new NodeView(cluster.kafka(via), CALL)) {
      for (int attempt = 0; attempt < 20 && error == Errors.REQUEST_TIMED_OUT; attempt++) {
        error = view.create(topic, 1, 1, null);
      }
    }
    assertThat(error).isIn(Errors.NONE, Errors.TOPIC_ALREADY_EXISTS);
  }

  private static List<String> actions(List<String> trace) {
    List<String> actions = new ArrayList<>();
    for (String line : trace) {
      int at = line.indexOf("\"action\":\"");
      if (at >= 0) {
        int from = at + "\"action\":\"".length();
        actions.add(line.substring(from, line.indexOf('"', from)));
      }
    }
    return actions;
  }
}
