package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.MemoryLog;
import io.floe.gateway.RecordedReplication;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What operators tell one node, from the tool to the node and back, through Kafka's protocol.
@Timeout(60)
final class NodeOperationsTest {
  private static final int NODE = MemoryLog.NODE.value();

  private GatewayFixture fixture;
  private ClusterConnection remote;
  private RecordedReplication upkeep;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start();
    upkeep = fixture.log.admin.replication;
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
    assertThat(remote.verification(NODE, "a")).as("nobody asked").isNull();
    remote.verifyCopies(NODE, "a", "t");
    remote.verifyCopies(NODE, "b", null);
    assertThat(upkeep.told).containsExactly("verify a one", "verify b all");
    upkeep.reports.add(new VerificationReport("a", true, 7, 7, 1_000, 2, List.of(), 0));
    upkeep.reports.add(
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
    ReplicaVerification whole = Objects.requireNonNull(remote.verification(NODE, "a"));
    assertThat(whole.isDone()).isTrue();
    assertThat(whole.checked()).isEqualTo(7);
    assertThat(whole.openSegments()).isEqualTo(2);
    assertThat(whole.bad()).isEmpty();
    ReplicaVerification underWay = Objects.requireNonNull(remote.verification(NODE, "b"));
    assertThat(underWay)
        .isEqualTo(
            new ReplicaVerification(
                NODE,
                false,
                9,
                3,
                1 << 20,
                0,
                1,
                List.of(
                    new ReplicaVerification.BadCopy(
                        "t", 0, 12, 30, 40, "DAMAGED", "offsets [31, 32): CRC at 5"))));
    assertThat(remote.verification(NODE, "c")).isNull();
  }

  @Test
  void movesALeaderOrACopyAtTheWriter() {
    fixture.log.create("t", 2, Map.of());
    remote.move(NODE, new PlannedMove("t", 1, 5, NODE, 3, "LEADERS"));
    remote.move(NODE, new PlannedMove("t", 1, 5, 2, 3, "COPIES"));
    assertThat(upkeep.told)
        .containsExactly(
            "move 1 segment 5 writer 3 copy null to null", "move 1 segment 5 writer 3 copy 2 to 3");
  }

  @Test
  void sealsByForceWithTheReasonAsItWasWritten() {
    fixture.log.create("t", 1, Map.of());
    remote.forceSeal(NODE, "t", 0, "two disks broke: rack 3, row 4");
    assertThat(upkeep.told).containsExactly("force 0: two disks broke: rack 3, row 4");
    remote.giveUp(NODE, "t", 0, new TreeSet<>(Set.of(3, 12)), "row 4: burnt");
    assertThat(upkeep.told)
        .last()
        .asString()
        .startsWith("give up 0 with [")
        .endsWith("row 4: burnt");
    remote.giveUp(NODE, "t", 0, Set.of(), "known to be lost");
    assertThat(upkeep.told).last().isEqualTo("give up 0 with []: known to be lost");
    upkeep.forceReply = new ClusterReply(false, "nothing has to be given up");
    assertThatThrownBy(() -> remote.forceSeal(NODE, "t", 0, "again"))
        .isInstanceOf(RemoteException.class)
        .hasMessageContaining("nothing has to be given up");
  }

  @Test
  void refusesOrdersThatAreNone() {
    List<Runnable> wrong = new ArrayList<>();
    wrong.add(() -> remote.verifyCopies(NODE, "a", "nowhere"));
    wrong.add(() -> remote.verifyCopies(NODE, "a b", null));
    wrong.add(() -> remote.verifyCopies(NODE, "x".repeat(37), null));
    wrong.add(() -> remote.move(NODE, new PlannedMove("nowhere", 0, 5, NODE, 3, "LEADERS")));
    wrong.add(() -> remote.move(NODE, new PlannedMove("t", 7, 5, NODE, 3, "LEADERS")));
    wrong.add(() -> remote.move(NODE, new PlannedMove("t", 0, -5, NODE, 3, "LEADERS")));
    wrong.add(() -> remote.forceSeal(NODE, "nowhere", 0, "why"));
    wrong.add(() -> remote.forceSeal(NODE, "t", -1, "why"));
    wrong.add(() -> remote.forceSeal(NODE, "t", 0, ""));
    wrong.add(() -> remote.giveUp(NODE, "t", 0, Set.of(), ""));
    wrong.add(() -> remote.giveUp(NODE, "t", 0, Set.of(-1), "why"));
    fixture.log.create("t", 1, Map.of());
    for (int i = 0; i < wrong.size(); i++) {
      assertThatThrownBy(wrong.get(i)::run).as("order %d", i).isInstanceOf(RemoteException.class);
    }
    assertThat(upkeep.told).isEmpty();
  }
}
