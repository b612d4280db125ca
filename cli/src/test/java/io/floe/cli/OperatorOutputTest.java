package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.GroupDescription;
import io.floe.adminclient.PlannedMove;
import io.floe.adminclient.ReplicaVerification;
import io.floe.adminclient.ReplicaVerification.BadCopy;
import io.floe.adminclient.TopicDescription;
import io.floe.adminclient.TopicSegments;
import io.floe.adminclient.TopicSegments.SegmentLine;
import io.floe.cli.cluster.ForceSealCommand;
import io.floe.cli.cluster.RebalanceCommand;
import io.floe.cli.group.GroupCommand;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.segment.SegmentCommand;
import io.floe.cli.segment.SegmentVerifyCommand;
import io.floe.cli.topic.TopicCommand;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// What the commands of operators say.
final class OperatorOutputTest {
  private static final BadCopy BAD = new BadCopy("t", 1, 12, 30, 40, "DAMAGED", "offsets [31, 32)");

  private static String written(Consumer<StandardOutput> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StandardOutput out = new StandardOutput(bytes)) {
      writer.accept(out);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static ReplicaVerification node(int id, int badCount, BadCopy... bad) {
    return new ReplicaVerification(id, true, 5, 5, 3 << 20, 1, badCount, List.of(bad));
  }

  @Test
  void verifySaysThatAllIsSound() {
    SegmentVerifyCommand.Findings findings =
        new SegmentVerifyCommand.Findings(Map.of(1, node(1, 0)), Map.of());
    assertThat(findings.isSound()).isTrue();
    assertThat(SegmentVerifyCommand.lines(findings))
        .containsExactly(
            "verified 5 replicas on 1 node, 3 MiB: all are healthy",
            "1 replicas of open segments were skipped");
  }

  @Test
  void verifyNamesWhatIsBadAndWhoWasNotAsked() {
    SegmentVerifyCommand.Findings findings =
        new SegmentVerifyCommand.Findings(
            Map.of(2, node(2, 1_001, BAD)), Map.of(3, "not reachable"));
    assertThat(findings.isSound()).isFalse();
    assertThat(SegmentVerifyCommand.lines(findings))
        .containsSubsequence(
            "DAMAGED  t-1 segment 12, offsets [30, 40) on node 2: offsets [31, 32)",
            "1000 more on node 2 not listed",
            "node 3 was not asked: not reachable",
            "verified 5 replicas on 1 node, 3 MiB: 1001 failed verification");
    assertThat(written(out -> SegmentVerifyCommand.writeJson(out, findings)))
        .startsWith("{\"sound\":false,\"replicas\":5,")
        .contains("\"badReplicas\":1001,\"copies\":5,\"badCopies\":1001")
        .contains("\"node\":2,\"topic\":\"t\",\"partition\":1,\"segment\":12")
        .contains("\"notAsked\":[{\"node\":3,\"problem\":\"not reachable\"}]");
  }

  @Test
  void aNodeThatWasNotAskedIsNotSound() {
    SegmentVerifyCommand.Findings findings =
        new SegmentVerifyCommand.Findings(Map.of(1, node(1, 0)), Map.of(3, "away"));
    assertThat(findings.isSound()).isFalse();
    assertThat(SegmentVerifyCommand.lines(findings))
        .contains("verified 5 replicas on 1 node, 3 MiB: these are healthy");
  }

  @Test
  void describeShowsThatNobodyTellsTheOffsets() {
    TopicDescription topic =
        new TopicDescription(
            new UUID(1, 2),
            "t",
            List.of(
                new TopicDescription.PartitionDescription(
                    0, -1, -1, List.of(3, 4), List.of(4), -1, -1)),
            new TreeMap<>(),
            new TreeMap<>(Map.of("retention.ms", "604800000")),
            1,
            List.of(),
            null);
    assertThat(written(out -> TopicCommand.Describe.writeText(out, topic)))
        .contains("  retention.ms=604800000 (default)\n")
        .containsPattern("0 +- +- +3,4 +- +- +-\n");
    assertThat(written(out -> TopicCommand.Describe.writeJson(out, topic)))
        .contains("\"configs\":{},\"retentionDefaults\":{\"retention.ms\":\"604800000\"}")
        .contains("\"leader\":null,\"epoch\":null,\"replicas\":[3,4],\"isr\":[4]")
        .contains("\"earliest\":null,\"latest\":null", "\"quorumBelowMinInsync\":null");
  }

  @Test
  void describeWarnsOfAnAckQuorumBelowMinInsyncReplicas() {
    TopicDescription topic =
        new TopicDescription(
            new UUID(1, 2),
            "t",
            List.of(),
            new TreeMap<>(),
            new TreeMap<>(),
            3,
            List.of(),
            new TopicDescription.QuorumShortfall(1, 2));
    assertThat(written(out -> TopicCommand.Describe.writeText(out, topic)))
        .contains("WARNING the ack quorum is 1, below min.insync.replicas=2");
    assertThat(written(out -> TopicCommand.Describe.writeJson(out, topic)))
        .contains("\"quorumBelowMinInsync\":{\"ackQuorum\":1,\"minInsyncReplicas\":2}");
  }

  @Test
  void aGroupThatCommittedNothingHasAState() {
    GroupDescription group =
        new GroupDescription("g", "consumer", "Stable", 1, "", List.of(), List.of());
    assertThat(written(out -> GroupCommand.Describe.writeJson(out, group)))
        .isEqualTo(
            "{\"group\":\"g\",\"type\":\"consumer\",\"state\":\"Stable\",\"coordinator\":1,"
                + "\"members\":[],\"partitions\":[]}\n");
  }

  @Test
  void describeSaysWhatTheTopicLacks() {
    assertThat(described(3, List.of(1, 2, 3), List.of(1, 2, 3)))
        .contains("cleanup.policy=compact\n", "not compacted: ")
        .doesNotContain("fewer replicas");
    assertThat(described(3, List.of(1, 2, 3), List.of(1, 2)))
        .contains("under-replicated: 2 of 3 (floe doctor says why)");
    assertThat(described(3, List.of(1), List.of(1)))
        .contains("under-replicated: 1 of 3 (there are no more nodes)");
  }

  private static String described(int wished, List<Integer> replicas, List<Integer> live) {
    TopicDescription topic =
        new TopicDescription(
            new UUID(1, 2),
            "t",
            List.of(new TopicDescription.PartitionDescription(0, 1, 1, replicas, live, 0, 5)),
            new TreeMap<>(Map.of("cleanup.policy", "compact")),
            new TreeMap<>(),
            wished,
            List.of(),
            null);
    return written(out -> TopicCommand.Describe.writeText(out, topic));
  }

  @Test
  void rebalanceSaysWhatMoves() {
    assertThat(RebalanceCommand.text(new PlannedMove("t", 1, 5, 2, 3, "COPIES")))
        .isEqualTo("t-1: a replica from node 2 to node 3");
    assertThat(RebalanceCommand.text(new PlannedMove("t", 1, 5, 2, 3, "DRAINING")))
        .isEqualTo("t-1: the leader from node 2, which drains, to node 3");
    PlannedMove move = new PlannedMove("t", 1, 5, 2, 3, "LEADERS");
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, null))).doesNotContain("made");
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, ""))).contains("\"made\":true");
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, "why")))
        .contains("\"made\":false,\"problem\":\"why\"");
  }

  @Test
  void segmentsThatAreNotListedAreCounted() {
    TopicSegments topic = new TopicSegments("t", List.of(open("1")), List.of(), 7);
    assertThat(written(out -> SegmentCommand.ListSegments.writeText(out, topic)))
        .endsWith("7 older segments are not listed\n");
    assertThat(written(out -> SegmentCommand.ListSegments.writeJson(out, topic)))
        .endsWith("{\"topic\":\"t\",\"olderSegments\":7}\n");
  }

  private static SegmentLine open(String... replicas) {
    return new SegmentLine(0, 9, 3, 100, -1, "open", 1, List.of(replicas), 2);
  }

  private static List<String> explanation(SegmentLine open, SegmentLine... sealed) {
    return ForceSealCommand.explanation(
        new ForceSealCommand.Loss("t", 0, List.of(sealed), open, Set.of(2, 3)));
  }

  @Test
  void forceSealSaysLoudlyWhatIsLost() {
    assertThat(explanation(open("1", "2(down)", "3(lost)")))
        .contains(
            "  begins at offset   100",
            "!! Everything below offset 100 is safe.",
            "  replicas reachable 1",
            "  replicas missing   2(down), 3(lost)",
            "  to know what was acknowledged, 2 of 3 replicas have to answer")
        .anyMatch(
            line -> line.startsWith("!! ACKNOWLEDGED RECORDS THAT ONLY MISSING REPLICAS HOLD"));
    assertThat(explanation(open("1(lost)", "2(down)", "3(lost)")))
        .anyMatch(
            line -> line.contains("NO REPLICA IS LEFT: EVERY RECORD FROM OFFSET 100 ON IS LOST"));
    assertThat(explanation(open("1", "2", "3(down)")))
        .anyMatch(line -> line.contains("ENOUGH REPLICAS ANSWER"));
    SegmentLine before = new SegmentLine(0, 8, 3, 40, 100, "sealed", 2, List.of("2(down)"), 1);
    assertThat(before.isLostWith(Set.of(2))).isTrue();
    assertThat(before.isLostWith(Set.of(3))).as("it may come back").isFalse();
    assertThat(explanation(open("1", "2(down)", "3(lost)"), before))
        .contains("!! ALSO LOST: 1 sealed segment with offsets from 40 to 99,");
  }

  @Test
  void forceSealGivesUpWhatTwoDisksHadTogether() {
    SegmentLine both = new SegmentLine(0, 7, 2, 0, 40, "sealed", 2, List.of("2(down)", "3"), 2);
    SegmentLine gone =
        new SegmentLine(0, 8, 2, 40, 90, "sealed", 2, List.of("2(down)", "3(down)"), 2);
    TopicSegments all = new TopicSegments("t", List.of(both, gone), List.of(), 0);
    assertThat(ForceSealCommand.Loss.of(all, 0, Set.of(2))).isNull();
    ForceSealCommand.Loss loss = ForceSealCommand.Loss.of(all, 0, Set.of(2, 3));
    assertThat(Objects.requireNonNull(loss).sealed()).containsExactly(gone);
    assertThat(ForceSealCommand.summary(new TreeSet<>(List.of(2, 3)), List.of(loss)))
        .startsWith(
            "1 partitions lose records with nodes 2, 3:",
            "  t-0: 1 sealed segment with offsets from 40 to 89");
  }

  /// Node 2 was wiped once, has another store now, and is down.
  @Test
  void forceSealGivesUpNothingOnANodeThatOnlyLostAnEarlierStore() {
    SegmentLine lost = new SegmentLine(0, 7, 2, 0, 40, "sealed", 2, List.of("2(lost)"), 1);
    SegmentLine down = new SegmentLine(0, 8, 3, 40, 100, "sealed", 2, List.of("2(down)"), 1);
    TopicSegments all =
        new TopicSegments("t", List.of(lost, down, open("1", "2(lost)", "3")), List.of(), 0);
    assertThat(ForceSealCommand.lossOf(all, 0).sealed()).containsExactly(lost);
  }
}
