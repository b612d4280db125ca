package io.floe.api.admin.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Gap;
import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.TopicSegments.State;
import io.floe.api.admin.UpgradeStatus;
import io.floe.api.admin.VerificationReport;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Pins the text that nodes and clients of different versions exchange.
final class TunnelFormatsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final SegmentId NINE = new SegmentId(9);
  private static final PartitionName PARTITION = new PartitionName("a-b", 3);

  private static ClusterHealth health(List<PartitionName> partitions, String what) {
    var finding =
        new ClusterHealth.Finding(
            ClusterHealth.Severity.WARN, "NEW_KIND", List.of(TWO), 250, partitions, what, "wait");
    return new ClusterHealth(List.of(finding), List.of(ONE, TWO));
  }

  @Test
  void keepsTheFormatOfTheUpgradeReport() {
    var status =
        new UpgradeStatus(
            1,
            2,
            List.of("More."),
            List.of(
                new UpgradeStatus.Node(new NodeId(1), 1, 2, ""),
                new UpgradeStatus.Node(new NodeId(2), 0, 0, "silent")));
    String text = "level\t1\t2\nchange\tMore.\nnode\t1\t1\t2\t\nnode\t2\t0\t0\tsilent\n";
    assertThat(ReportCodec.encodeUpgrade(status)).isEqualTo(text);
    assertThat(ReportCodec.decodeUpgrade(text)).isEqualTo(status);
    assertThat(status.canFinalize()).isFalse();
    assertThatIllegalArgumentException().isThrownBy(() -> ReportCodec.decodeUpgrade(""));
    assertThat(NodeOperation.decode("floe.finalize.upgrade", "2"))
        .isEqualTo(new NodeOperation.FinalizeUpgrade(2));
  }

  @Test
  void health() {
    String text = "safe\t1,2\nWARN\tNEW_KIND\t2\t250\ta-b-3\tx y z\twait\n";
    assertThat(ReportCodec.encodeHealth(health(List.of(PARTITION), "x\ty\nz"))).isEqualTo(text);
    assertThat(ReportCodec.decodeHealth(text)).isEqualTo(health(List.of(PARTITION), "x y z"));
  }

  @Test
  void aFindingNamesAtMostOneHundredPartitions() {
    String text = ReportCodec.encodeHealth(health(Collections.nCopies(250, PARTITION), "x"));
    assertThat(ReportCodec.decodeHealth(text))
        .isEqualTo(health(Collections.nCopies(100, PARTITION), "x"));
  }

  @Test
  void moves() {
    var moves = List.of(new PlannedMove(PARTITION, NINE, ONE, TWO, PlannedMove.Reason.COPIES));
    String text = "a-b\t3\t9\t1\t2\tCOPIES\n";
    assertThat(ReportCodec.encodeMoves(moves)).isEqualTo(text);
    assertThat(ReportCodec.decodeMoves(text)).isEqualTo(moves);
  }

  @Test
  void segmentsAreGroupedByPartition() {
    List<Replica> live = List.of(new Replica(ONE, Replica.Status.LIVE));
    List<Replica> missing =
        List.of(new Replica(ONE, Replica.Status.DOWN), new Replica(TWO, Replica.Status.LOST));
    TopicSegments topic =
        new TopicSegments(
            "t",
            List.of(
                new Segment(0, NINE, 4, 0, 5, new State.Sealed(true), ONE, live, 1, false),
                new Segment(0, NINE, 4, 5, -1, new State.Open(), ONE, live, 1, false),
                new Segment(1, NINE, 4, 0, 5, new State.Sealed(false), ONE, live, 1, false),
                new Segment(1, NINE, 4, 5, -1, new State.Sealing(TWO, 6), ONE, missing, 2, false)),
            List.of(new Gap(0, NINE, 2, 5, "burnt")),
            Map.of(1, 7));
    String text =
        """
        segment\t0\t9\t4\t0\t5\tsealed, damaged\t1\t1\t1
        segment\t0\t9\t4\t5\t-1\topen\t1\t1\t1
        gap\t0\t9\t2\t5\tburnt
        omitted\t1\t7
        segment\t1\t9\t4\t0\t5\tsealed\t1\t1\t1
        segment\t1\t9\t4\t5\t-1\tsealing by 2, attempt 6\t1\t1(down),2(lost)\t2
        """;
    assertThat(ReportCodec.encodeSegments(topic)).isEqualTo(text);
    assertThat(ReportCodec.decodeSegments("t", text)).isEqualTo(topic);
  }

  @Test
  void verifications() {
    var check = new ReplicaCheck(PARTITION, NINE, 0, 5, ReplicaCheck.Verdict.MISSING, "");
    var first = new VerificationReport("a", true, 2, 2, 70, 1, List.of(), 0);
    var second = new VerificationReport("b", false, 4, 3, 80, 0, List.of(check), 1);
    String text =
        "run\ta\tdone\t2\t2\t70\t1\t0\nrun\tb\trunning\t4\t3\t80\t0\t1\n"
            + "copy\tb\ta-b\t3\t9\t0\t5\tMISSING\t";
    assertThat(ReportCodec.encodeVerifications(List.of(first, second))).isEqualTo(text);
    assertThat(ReportCodec.decodeVerification("a", text)).isEqualTo(first);
    assertThat(ReportCodec.decodeVerification("b", text)).isEqualTo(second);
    assertThat(ReportCodec.decodeVerification("c", text)).isNull();
  }

  @Test
  void refusesReportsThatItDoesNotKnow() {
    for (String line :
        List.of(
            "other\t1",
            "omitted\t1",
            "omitted\t1\tmany",
            "segment\t0\t9\t4\t5\t-1\ttiered\t1\t1\t1",
            "segment\t0\t9\t4\t5\t-1\topen\t1\t1(away)\t1")) {
      assertThatIllegalArgumentException()
          .as(line)
          .isThrownBy(() -> ReportCodec.decodeSegments("t", line));
      assertThatIllegalArgumentException().isThrownBy(() -> ReportCodec.decodeHealth(line));
      assertThatIllegalArgumentException().isThrownBy(() -> ReportCodec.decodeMoves(line));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ReportCodec.decodeVerification("a", "run\ta\tdone"));
  }

  @Test
  void splitsALongReportBetweenCharacters() {
    String report = "x".repeat(9_999) + "😀" + "y".repeat(10_000);
    Map<String, String> parts = AdminConfigs.split(report);
    assertThat(parts.keySet()).containsExactly("value", "value.1", "value.2");
    assertThat(parts.get("value.1")).startsWith("😀");
    assertThat(AdminConfigs.join(parts)).isEqualTo(report);
    assertThat(AdminConfigs.join(AdminConfigs.split(""))).isEmpty();
    assertThat(AdminConfigs.join(Map.of())).isNull();
  }

  private static void assertEncodes(NodeOperation operation, String config, String value) {
    assertThat(operation.config()).isEqualTo(config);
    assertThat(operation.encode()).isEqualTo(value);
    assertThat(NodeOperation.decode(config, value)).isEqualTo(operation);
  }

  @Test
  void operations() {
    assertEncodes(new NodeOperation.Verify("a", null), "floe.verify", "a:*");
    assertEncodes(new NodeOperation.Verify("a", "t"), "floe.verify", "a:t");
    assertEncodes(
        new NodeOperation.Move(PARTITION, NINE, TWO, null, null), "floe.moves", "a-b:3:9:2");
    assertEncodes(
        new NodeOperation.Move(PARTITION, NINE, ONE, TWO, ONE), "floe.moves", "a-b:3:9:1:2:1");
    assertEncodes(new NodeOperation.ForceSeal(PARTITION, "a: b"), "floe.force.seal", "a-b:3:a: b");
    assertEncodes(
        new NodeOperation.GiveUp(PARTITION, List.of(ONE, TWO), "a: b"),
        "floe.give.up",
        "a-b:3:1,2:a: b");
    assertEncodes(new NodeOperation.GiveUp(PARTITION, List.of(), "a"), "floe.give.up", "a-b:3::a");
  }

  @Test
  void refusesMalformedOperations() {
    for (String value : List.of("t:0:-5:3", "t:0:0:3", "t:0:5:3:1", "t:9999999999:5:3")) {
      assertThatIllegalArgumentException()
          .as(value)
          .isThrownBy(() -> NodeOperation.decode(AdminConfigs.MOVES, value));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeOperation.decode(AdminConfigs.GIVE_UP, "t:0:-1:why"))
        .withMessage("floe.give.up is not TOPIC:INDEX:NODE,…:REASON");
  }
}
