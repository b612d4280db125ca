package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.GroupDescription;
import io.floe.adminclient.TopicDescription;
import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.Loss;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.PreferredReplicas;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.VerificationReport;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.cli.cluster.ForceSealCommand;
import io.floe.cli.cluster.RebalanceCommand;
import io.floe.cli.group.GroupCommand;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.segment.SegmentCommand;
import io.floe.cli.segment.SegmentVerifyCommand;
import io.floe.cli.topic.TopicDescribeCommand;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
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
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What the commands of operators say.
final class OperatorOutputTest {
  private static final ReplicaCheck BAD =
      new ReplicaCheck(
          new PartitionName("t", 1),
          new SegmentId(12),
          30,
          40,
          ReplicaCheck.Verdict.DAMAGED,
          "offsets [31, 32)");

  private static String written(Consumer<StandardOutput> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StandardOutput out = new StandardOutput(bytes)) {
      writer.accept(out);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static VerificationReport report(int badCount, ReplicaCheck... bad) {
    return new VerificationReport("token", true, 5, 5, 3 << 20, 1, List.of(bad), badCount);
  }

  @Test
  void verifySaysThatAllIsSound() {
    SegmentVerifyCommand.Findings findings =
        new SegmentVerifyCommand.Findings(Map.of(1, report(0)), Map.of());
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
            Map.of(2, report(1_001, BAD)), Map.of(3, "not reachable"));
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
        new SegmentVerifyCommand.Findings(Map.of(1, report(0)), Map.of(3, "away"));
    assertThat(findings.isSound()).isFalse();
    assertThat(SegmentVerifyCommand.lines(findings))
        .contains("verified 5 replicas on 1 node, 3 MiB: these are healthy");
  }

  @Test
  void describeShowsPreferredReplicas() {
    var moving = new PreferredReplicas(List.of(new NodeId(4), new NodeId(3)), true);
    List<Integer> nodes = List.of(4, 3);
    TopicDescription topic =
        new TopicDescription(
            new UUID(1, 2),
            "t",
            List.of(
                new TopicDescription.PartitionDescription(0, 3, 1, nodes, nodes, 0, 5, moving),
                new TopicDescription.PartitionDescription(1, 4, 1, nodes, nodes, 0, 5, null)),
            new TreeMap<>(),
            new TreeMap<>(),
            2,
            List.of(),
            null,
            null,
            List.of());
    assertThat(
            written(
                out -> TopicDescribeCommand.writeText(out, topic, CompactionReport.NONE, Map.of())))
        .containsPattern("records +preferred\n.* 5 +4,3 \\(reassigning\\)\n.* 5 +auto\n");
    assertThat(written(out -> TopicDescribeCommand.writeJson(out, topic, CompactionReport.NONE)))
        .contains("\"preferredReplicas\":[4,3],\"reassigning\":true")
        .contains("\"preferredReplicas\":[],\"reassigning\":false");
  }

  @Test
  void describeShowsThatNobodyTellsTheOffsets() {
    TopicDescription topic =
        new TopicDescription(
            new UUID(1, 2),
            "t",
            List.of(
                new TopicDescription.PartitionDescription(
                    0, -1, -1, List.of(3, 4), List.of(4), -1, -1, null)),
            new TreeMap<>(),
            new TreeMap<>(Map.of("retention.ms", "604800000")),
            1,
            List.of(),
            null,
            null,
            List.of());
    assertThat(
            written(
                out -> TopicDescribeCommand.writeText(out, topic, CompactionReport.NONE, Map.of())))
        .contains("  retention.ms=604800000 (default)\n")
        .containsPattern("0 +- +- +3,4 +- +- +-\n");
    assertThat(written(out -> TopicDescribeCommand.writeJson(out, topic, CompactionReport.NONE)))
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
            new TopicDescription.QuorumShortfall(1, 2),
            null,
            List.of());
    assertThat(
            written(
                out -> TopicDescribeCommand.writeText(out, topic, CompactionReport.NONE, Map.of())))
        .contains("WARNING the ack quorum is 1, below min.insync.replicas=2");
    assertThat(written(out -> TopicDescribeCommand.writeJson(out, topic, CompactionReport.NONE)))
        .contains("\"quorumBelowMinInsync\":{\"ackQuorum\":1,\"minInsyncReplicas\":2}");
  }

  @Test
  void describeMarksSettingsThatHaveNoEffectUnlessTheBrokerIsKafkas() {
    IntFunction<TopicDescription> withFactor =
        factor ->
            new TopicDescription(
                new UUID(1, 2),
                "t",
                List.of(),
                new TreeMap<>(Map.of("preallocate", "true", "retention.ms", "5")),
                new TreeMap<>(),
                factor,
                List.of(),
                null,
                null,
                List.of());
    assertThat(
            written(
                out ->
                    TopicDescribeCommand.writeText(
                        out, withFactor.apply(1), CompactionReport.NONE, Map.of())))
        .contains("preallocate=true (no effect in Floe)\n", "retention.ms=5\n");
    assertThat(
            written(
                out ->
                    TopicDescribeCommand.writeJson(
                        out, withFactor.apply(1), CompactionReport.NONE)))
        .contains("\"configNotes\":{\"preallocate\":\"no effect in Floe\"}");
    assertThat(
            written(
                out ->
                    TopicDescribeCommand.writeText(
                        out, withFactor.apply(-1), CompactionReport.NONE, Map.of())))
        .contains("preallocate=true\n");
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
        .contains("cleanup.policy=compact\n", "not compacted: too early\n")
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
            List.of(new TopicDescription.PartitionDescription(0, 1, 1, replicas, live, 0, 5, null)),
            new TreeMap<>(Map.of("cleanup.policy", "compact")),
            new TreeMap<>(),
            wished,
            List.of(),
            null,
            "too early",
            List.of());
    return written(
        out -> TopicDescribeCommand.writeText(out, topic, CompactionReport.NONE, Map.of()));
  }

  @Test
  void rebalanceSaysWhatMoves() {
    assertThat(
            RebalanceCommand.text(
                new PlannedMove(
                    new PartitionName("t", 1),
                    new SegmentId(5),
                    new NodeId(2),
                    new NodeId(3),
                    PlannedMove.Reason.COPIES)))
        .isEqualTo("t-1: a replica from node 2 to node 3");
    assertThat(
            RebalanceCommand.text(
                new PlannedMove(
                    new PartitionName("t", 1),
                    new SegmentId(5),
                    new NodeId(2),
                    new NodeId(3),
                    PlannedMove.Reason.DRAINING)))
        .isEqualTo("t-1: the leader from node 2, which drains, to node 3");
    PlannedMove move =
        new PlannedMove(
            new PartitionName("t", 1),
            new SegmentId(5),
            new NodeId(2),
            new NodeId(3),
            PlannedMove.Reason.LEADERS);
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, null))).doesNotContain("made");
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, ""))).contains("\"made\":true");
    assertThat(written(out -> RebalanceCommand.writeJson(out, move, "why")))
        .contains("\"made\":false,\"problem\":\"why\"");
  }

  @Test
  void segmentsThatAreNotListedAreCounted() {
    TopicSegments topic = new TopicSegments("t", List.of(open("1")), List.of(), Map.of(0, 7));
    assertThat(written(out -> SegmentCommand.ListSegments.writeText(out, topic)))
        .endsWith("7 older segments are not listed\n");
    assertThat(written(out -> SegmentCommand.ListSegments.writeJson(out, topic)))
        .endsWith("{\"topic\":\"t\",\"olderSegments\":7}\n");
  }

  private static Segment open(String... replicas) {
    return segment("9\t3\t100\t-1\topen\t1", 2, replicas);
  }

  private static Segment sealed(int id, int base, int end, int ackQuorum, String... replicas) {
    return segment(id + "\t2\t" + base + "\t" + end + "\tsealed\t2", ackQuorum, replicas);
  }

  private static Segment segment(String fields, int ackQuorum, String... replicas) {
    String line = "segment\t0\t" + fields + "\t" + String.join(",", replicas) + "\t" + ackQuorum;
    return ReportCodec.decodeSegments("t", line).segments().getFirst();
  }

  private static Set<NodeId> nodes(Integer... ids) {
    return new TreeSet<>(Stream.of(ids).map(NodeId::new).toList());
  }

  private static List<String> explanation(Segment open, Segment... sealed) {
    return ForceSealCommand.explanation(
        new Loss(new PartitionName("t", 0), List.of(sealed), open, nodes(2, 3)));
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
    Segment before = sealed(8, 40, 100, 1, "2(down)");
    assertThat(before.isLostWith(nodes(2))).isTrue();
    assertThat(before.isLostWith(nodes(3))).as("it may come back").isFalse();
    assertThat(explanation(open("1", "2(down)", "3(lost)"), before))
        .contains("!! ALSO LOST: 1 sealed segment with offsets from 40 to 99,");
  }

  @Test
  void forceSealGivesUpWhatTwoDisksHadTogether() {
    Segment both = sealed(7, 0, 40, 2, "2(down)", "3");
    Segment gone = sealed(8, 40, 90, 2, "2(down)", "3(down)");
    TopicSegments all = new TopicSegments("t", List.of(both, gone), List.of(), Map.of());
    assertThat(Loss.with(nodes(2), "t", all.chain(0))).isNull();
    Loss loss = Loss.with(nodes(2, 3), "t", all.chain(0));
    assertThat(Objects.requireNonNull(loss).sealed()).containsExactly(gone);
    assertThat(ForceSealCommand.summary(nodes(2, 3), List.of(loss)))
        .startsWith(
            "1 partitions lose records with nodes 2, 3:",
            "  t-0: 1 sealed segment with offsets from 40 to 89");
  }

  /// Node 2 was wiped once, has another store now, and is down.
  @Test
  void forceSealGivesUpNothingOnANodeThatOnlyLostAnEarlierStore() {
    Segment lost = sealed(7, 0, 40, 1, "2(lost)");
    Segment down = sealed(8, 40, 100, 1, "2(down)");
    TopicSegments all =
        new TopicSegments("t", List.of(lost, down, open("1", "2(lost)", "3")), List.of(), Map.of());
    assertThat(Loss.ofOpenSegment("t", all.chain(0)).sealed()).containsExactly(lost);
  }
}
