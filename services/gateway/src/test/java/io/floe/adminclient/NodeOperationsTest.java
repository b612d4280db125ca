package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.metadata.ClusterReply;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.RecordedReplication;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What operators tell one node, from the tool to the node and back, through Kafka's protocol.
final class NodeOperationsTest {
  private static final int NODE = GatewayLog.NODE.value();

  private GatewayFixture fixture;
  private ClusterConnection remote;
  private RecordedReplication replication;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start();
    replication = fixture.log.admin.replication;
    remote = ClusterConnection.connect(fixture.bootstrap());
  }

  @AfterEach
  void stop() {
    remote.close();
    fixture.close();
  }

  @Test
  void verifiesATopicOrAllAndSaysWhatIsBad() {
    fixture.log.create("t", 1, Map.of());
    assertThat(remote.segments().verification(NODE, "a")).as("nobody asked").isNull();
    remote.segments().verify(NODE, "a", "t");
    remote.segments().verify(NODE, "b", null);
    assertThat(replication.told).containsExactly("verify a one", "verify b all");
    replication.reports.add(new VerificationReport("a", true, 7, 7, 1_000, 2, List.of(), 0));
    replication.reports.add(
        new VerificationReport(
            "b",
            false,
            9,
            3,
            1 << 20,
            0,
            List.of(
                new ReplicaCheck(
                    new PartitionName("t", 0),
                    new SegmentId(12),
                    30,
                    40,
                    ReplicaCheck.Verdict.DAMAGED,
                    "offsets [31, 32):\tCRC\nat 5")),
            1));
    VerificationReport whole = Objects.requireNonNull(remote.segments().verification(NODE, "a"));
    assertThat(whole.isDone()).isTrue();
    assertThat(whole.checked()).isEqualTo(7);
    assertThat(whole.openSegments()).isEqualTo(2);
    assertThat(whole.found()).isEmpty();
    VerificationReport underWay = Objects.requireNonNull(remote.segments().verification(NODE, "b"));
    assertThat(underWay)
        .isEqualTo(
            new VerificationReport(
                "b",
                false,
                9,
                3,
                1 << 20,
                0,
                List.of(
                    new ReplicaCheck(
                        new PartitionName("t", 0),
                        new SegmentId(12),
                        30,
                        40,
                        ReplicaCheck.Verdict.DAMAGED,
                        "offsets [31, 32): CRC at 5")),
                1));
    assertThat(remote.segments().verification(NODE, "c")).isNull();
  }

  @Test
  void movesALeaderOrAReplicaAtTheWriter() {
    fixture.log.create("t", 2, Map.of());
    remote
        .segments()
        .move(
            GatewayLog.NODE,
            new PlannedMove(
                new PartitionName("t", 1),
                new SegmentId(5),
                new NodeId(NODE),
                new NodeId(3),
                PlannedMove.Reason.LEADERS));
    remote
        .segments()
        .move(
            GatewayLog.NODE,
            new PlannedMove(
                new PartitionName("t", 1),
                new SegmentId(5),
                new NodeId(2),
                new NodeId(3),
                PlannedMove.Reason.COPIES));
    assertThat(replication.told)
        .containsExactly("move 1 segment 5 leader to 3", "move 1 segment 5 replica 2 to 3");
  }

  @Test
  void sealsByForceWithTheReasonAsItWasWritten() {
    fixture.log.create("t", 1, Map.of());
    remote.segments().forceSeal(NODE, new PartitionName("t", 0), "two disks broke: rack 3, row 4");
    assertThat(replication.told).containsExactly("force 0: two disks broke: rack 3, row 4");
    remote
        .segments()
        .giveUp(
            NODE, new PartitionName("t", 0), Set.of(new NodeId(3), new NodeId(12)), "row 4: burnt");
    assertThat(replication.told)
        .last()
        .asString()
        .startsWith("give up 0 with [")
        .endsWith("row 4: burnt");
    remote.segments().giveUp(NODE, new PartitionName("t", 0), Set.of(), "known to be lost");
    assertThat(replication.told).last().isEqualTo("give up 0 with []: known to be lost");
    replication.forceReply = new ClusterReply(false, "nothing has to be given up");
    assertThatThrownBy(() -> remote.segments().forceSeal(NODE, new PartitionName("t", 0), "again"))
        .isInstanceOf(RemoteException.class)
        .hasMessageContaining("nothing has to be given up");
  }

  @Test
  void refusesInvalidOperations() {
    List<Runnable> wrong = new ArrayList<>();
    wrong.add(() -> remote.segments().verify(NODE, "a", "nowhere"));
    wrong.add(() -> remote.segments().verify(NODE, "a b", null));
    wrong.add(() -> remote.segments().verify(NODE, "x".repeat(37), null));
    wrong.add(
        () ->
            remote
                .segments()
                .move(
                    GatewayLog.NODE,
                    new PlannedMove(
                        new PartitionName("nowhere", 0),
                        new SegmentId(5),
                        new NodeId(NODE),
                        new NodeId(3),
                        PlannedMove.Reason.LEADERS)));
    wrong.add(
        () ->
            remote
                .segments()
                .move(
                    GatewayLog.NODE,
                    new PlannedMove(
                        new PartitionName("t", 7),
                        new SegmentId(5),
                        new NodeId(NODE),
                        new NodeId(3),
                        PlannedMove.Reason.LEADERS)));
    wrong.add(() -> remote.segments().forceSeal(NODE, new PartitionName("nowhere", 0), "why"));
    wrong.add(() -> remote.segments().forceSeal(NODE, new PartitionName("t", -1), "why"));
    wrong.add(() -> remote.segments().forceSeal(NODE, new PartitionName("t", 0), ""));
    wrong.add(() -> remote.segments().giveUp(NODE, new PartitionName("t", 0), Set.of(), ""));
    fixture.log.create("t", 1, Map.of());
    for (int i = 0; i < wrong.size(); i++) {
      assertThatThrownBy(wrong.get(i)::run)
          .as("operation %d", i)
          .isInstanceOf(RemoteException.class);
    }
    assertThat(replication.told).isEmpty();
  }
}
