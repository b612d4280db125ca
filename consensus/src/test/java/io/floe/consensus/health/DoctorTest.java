package io.floe.consensus.health;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.ForceSeal;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.PlacementCluster;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DoctorTest {
  private static final PartitionId P = partition(1, 0);

  private static Diagnosis examine(PlacementCluster cluster, NodeId... voters) {
    return Doctor.examine(cluster.livenessView(), List.of(voters), cluster.status());
  }

  private static Finding only(Diagnosis diagnosis, Finding.Kind kind) {
    List<Finding> findings =
        diagnosis.findings().stream().filter(finding -> finding.kind() == kind).toList();
    assertThat(findings).as("%s in %s", kind, diagnosis).hasSize(1);
    return findings.getFirst();
  }

  private static List<Finding.Kind> kinds(Diagnosis diagnosis) {
    return diagnosis.findings().stream().map(Finding::kind).toList();
  }

  @Test
  void namesTheNodesWhoseTopicDefaultsAreNotInForce() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.apply(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(
            cluster.livenessView().metadata(), FeatureLevel.HIGHEST));
    cluster.apply(
        new MetadataCommand.DeclareTopicDefaults(
            cluster.livenessView().metadata().nodes().iterator().next().writer(),
            new TreeMap<>(Map.of("log.retention.hours", "1"))));
    assertThat(examine(cluster).findings())
        .map(Finding::what)
        .containsExactly(
            "node 0 was started with the default retention.ms=3600000, but the cluster keeps 604800000");
  }

  @Test
  void healthyClusterHasNoFindingsAndOneOfThreeMayStop() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 6, 3);
    Diagnosis diagnosis = examine(cluster, node(0), node(1), node(2));
    assertThat(diagnosis.findings()).isEmpty();
    assertThat(diagnosis.isHealthy()).isTrue();
    assertThat(diagnosis.safeToStop()).containsExactly(node(0), node(1), node(2));
  }

  @Test
  void voterWhoseLossWouldStopTheMetadataIsNotSafeToStop() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 1);
    cluster.stop(2);
    assertThat(examine(cluster, node(1), node(2), node(3)).safeToStop())
        .doesNotContain(node(1), node(3));
  }

  @Test
  void deadWriterIsFailingOverAndNoSecondNodeMayStop() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 6, 3);
    cluster.stop(0);
    Diagnosis diagnosis = examine(cluster);
    assertThat(kinds(diagnosis))
        .containsExactly(
            Finding.Kind.FAILING_OVER, Finding.Kind.NODE_DOWN, Finding.Kind.UNDER_REPLICATED);
    assertThat(only(diagnosis, Finding.Kind.FAILING_OVER).partitions()).hasSize(2);
    assertThat(only(diagnosis, Finding.Kind.UNDER_REPLICATED).what()).contains("node 0 is down");
    assertThat(diagnosis.isHealthy()).isFalse();
    assertThat(diagnosis.safeToStop()).isEmpty();
  }

  @Test
  void twoOfThreeDownSaysWhomToStartAndThatNothingMustBeWiped() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.stop(1);
    cluster.stop(2);
    Finding finding = only(examine(cluster), Finding.Kind.NOT_WRITABLE);
    assertThat(finding.severity()).isEqualTo(Finding.Severity.ERROR);
    assertThat(finding.nodes()).containsExactly(node(1), node(2));
    assertThat(finding.what()).contains("needs 1 of its replicas that are down, on nodes 1 and 2,");
    assertThat(finding.advice())
        .contains("start 1 of nodes 1 and 2")
        .contains("wipe no data directory");
    assertThat(examine(cluster).findings().getFirst().kind())
        .as("worst first")
        .isEqualTo(Finding.Kind.NOT_WRITABLE);
  }

  @Test
  void tooFewNodesForTheNextSegmentIsToldApart() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.topic(1, 1, 2);
    cluster.stop(0);
    Finding finding = only(examine(cluster), Finding.Kind.NOT_WRITABLE);
    assertThat(finding.what()).contains("fewer than 2 nodes are live");
    assertThat(finding.advice()).contains("Nothing is lost").contains("start node 0.");
  }

  @Test
  void lostStoresNeedAForcedSealAndItSaysWhatThatCosts() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.register(0, 900, 1, null);
    cluster.register(1, 901, 1, null);
    Finding finding = only(examine(cluster), Finding.Kind.NOT_WRITABLE);
    assertThat(finding.what()).contains("only 1 of the 3 replicas").contains("2 are needed");
    assertThat(finding.advice()).contains("force-seal").contains("what would be lost");
  }

  @Test
  void sealedSegmentsThatNobodyCanReadAreToldApartFromLostOnes() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 1);
    cluster.roll(P, 10);
    int holder = cluster.writerOf(P);
    cluster.stop(holder);
    Finding finding = only(examine(cluster), Finding.Kind.NOT_READABLE);
    assertThat(finding.advice()).contains("start node " + holder + ";");
    cluster.register(holder, 900, 1, null);
    assertThat(only(examine(cluster), Finding.Kind.DATA_LOST).severity())
        .isEqualTo(Finding.Severity.ERROR);
    assertThat(kinds(examine(cluster))).doesNotContain(Finding.Kind.NOT_READABLE);
  }

  @Test
  void onlyLiveCopyIsNotSafeToStop() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 3);
    cluster.roll(P, 10);
    List<Integer> nodes = cluster.nodesOf(P);
    cluster.stop(nodes.get(1));
    cluster.stop(nodes.get(2));
    assertThat(examine(cluster).safeToStop()).doesNotContain(node(nodes.get(0)));
  }

  @Test
  void forcedGapStaysVisibleAndIsHealthy() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    SegmentRecord last = cluster.last(P);
    cluster.apply(new BeginSeal(P, last.id(), node(1)));
    NextSegment next =
        (NextSegment) new SuccessorPlanner(cluster.livenessView()).onFailure(P, last.replicas());
    SealAndOpenItem item = next.item(P, last.id(), 1, 7, 1, false, last.replicas());
    cluster.apply(new ForceSeal(item, 7 + MetadataLimits.FORCED_JUMP_MIN, "two disks broke"));
    Diagnosis diagnosis = examine(cluster);
    assertThat(only(diagnosis, Finding.Kind.FORCED_GAP).partitions()).containsExactly(P);
    assertThat(diagnosis.isHealthy()).isTrue();
  }

  @Test
  void drainingTellsWhatIsLeftAndWhenTheNodeMayGo() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 4, 3);
    cluster.apply(new SetDraining(node(3), true));
    assertThat(only(examine(cluster), Finding.Kind.DRAINING).what())
        .contains("1 leaders, 3 open and 0 sealed replicas");
    PlacementCluster empty = PlacementCluster.of(4);
    empty.apply(new SetDraining(node(3), true));
    assertThat(only(examine(empty), Finding.Kind.DRAINED).advice())
        .contains("floe cluster remove-node 3");
    assertThat(examine(empty).isHealthy()).isTrue();
  }

  @Test
  void loweredFactorIsVisible() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.topic(1, 3, 3);
    cluster.topic(2, 3, 2);
    Finding finding = only(examine(cluster), Finding.Kind.FACTOR_LOWERED);
    assertThat(finding.partitions()).hasSize(3);
    assertThat(finding.severity()).isEqualTo(Finding.Severity.INFO);
  }

  @Test
  void warnsOfAnAckQuorumBelowMinInsyncReplicas() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.topic(1, 1, 3, "min.insync.replicas", "3");
    cluster.topic(2, 1, 3, "min.insync.replicas", "2");
    Finding finding = only(examine(cluster), Finding.Kind.QUORUM_BELOW_MIN_INSYNC);
    assertThat(finding.partitions()).containsExactly(P);
    assertThat(finding.what()).isEqualTo("the ack quorum is 2, below min.insync.replicas=3");
    assertThat(finding.advice()).startsWith("add nodes");
    assertThat(examine(cluster).isHealthy()).isFalse();
  }

  @Test
  void judgesMinInsyncReplicasAsCappedAtTheReplicationFactor() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.apply(
        RaiseFeatureLevel.supportedByAll(
            cluster.livenessView().metadata(), FeatureLevel.TOPIC_SETTINGS));
    cluster.topic(1, 1, 3, "min.insync.replicas", "5");
    cluster.topic(2, 1, 2, "min.insync.replicas", "5");
    Finding finding = only(examine(cluster), Finding.Kind.QUORUM_BELOW_MIN_INSYNC);
    assertThat(finding.partitions()).containsExactly(P);
    assertThat(finding.what()).endsWith("min.insync.replicas=3 (capped at the replication factor)");
  }

  @Test
  void judgesTheAckQuorumOfTheOpenSegmentNotThatOfTheNext() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.apply(
        new AlterTopicConfigs(
            P.topic(), -1, List.of(new ConfigChange("min.insync.replicas", "3"))));
    assertThat(only(examine(cluster), Finding.Kind.QUORUM_BELOW_MIN_INSYNC).advice())
        .startsWith("wait for the next segment");
  }

  @Test
  void allCopiesInOneRackAreAFindingOnlyWhereThereAreSeveral() {
    PlacementCluster cluster = PlacementCluster.ofRacks("a", "a", "b");
    cluster.stop(2);
    cluster.topic(1, 1, 2);
    cluster.live.add(node(2));
    assertThat(only(examine(cluster), Finding.Kind.ONE_RACK).what()).contains("rack a");
    PlacementCluster flat = PlacementCluster.ofRacks("a", "a");
    flat.topic(1, 1, 2);
    assertThat(examine(flat).findings()).isEmpty();
  }

  private static void isLate(PlacementCluster cluster, int node) {
    cluster.late.put(node(node), new TreeSet<>(List.of(cluster.last(P).id())));
  }

  @Test
  void copyThatIsBehindIsNamedAndOnlyItsNodeMayStop() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int behind = (cluster.writerOf(P) + 1) % 3;
    isLate(cluster, behind);
    Diagnosis diagnosis = examine(cluster);
    Finding finding = only(diagnosis, Finding.Kind.LAGGING);
    assertThat(finding.nodes()).containsExactly(node(behind));
    assertThat(finding.partitions()).containsExactly(P);
    assertThat(diagnosis.isHealthy()).isFalse();
    assertThat(diagnosis.safeToStop()).containsExactly(node(behind));
  }

  @Test
  void recordsWaitWhenTooFewCopiesKeepUp() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    int writer = cluster.writerOf(P);
    isLate(cluster, (writer + 1) % 3);
    isLate(cluster, (writer + 2) % 3);
    Diagnosis diagnosis = examine(cluster);
    assertThat(kinds(diagnosis)).containsExactly(Finding.Kind.WRITER_IN_TROUBLE);
    Finding finding = diagnosis.findings().getFirst();
    assertThat(finding.severity()).isEqualTo(Finding.Severity.ERROR);
    assertThat(finding.nodes()).hasSize(2).doesNotContain(node(writer));
    assertThat(finding.what()).contains("2 of 3 replicas");
    assertThat(diagnosis.safeToStop()).isEmpty();
  }

  @Test
  void fullDiskIsNamedOnceWithAllThatSuffersFromIt() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 3, 3);
    int full = (cluster.writerOf(P) + 1) % 3;
    cluster.full.put(node(full), "write of x.log failed: ENOSPC (no space left)");
    isLate(cluster, full);
    Diagnosis diagnosis = examine(cluster);
    assertThat(kinds(diagnosis)).containsExactly(Finding.Kind.DISK_FULL);
    Finding finding = diagnosis.findings().getFirst();
    assertThat(finding.what()).contains("node " + full + " has no room").contains("no space left");
    assertThat(finding.advice()).contains("free space");
    assertThat(finding.partitions())
        .as("one that it writes, one whose copy there is behind")
        .hasSize(2)
        .contains(P);
    assertThat(diagnosis.safeToStop()).as("the others need each other").containsExactly(node(full));
  }

  @Test
  void nodeThatSaysNothingIsAFindingAndWhatItWritesIsNotKnownToBeSafe() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 3);
    int writer = cluster.writerOf(P);
    cluster.silent.add(node(writer));
    Diagnosis diagnosis = examine(cluster);
    assertThat(only(diagnosis, Finding.Kind.NODE_SILENT).nodes()).containsExactly(node(writer));
    assertThat(diagnosis.isHealthy()).isFalse();
    assertThat(diagnosis.safeToStop())
        .as("the one without a copy")
        .hasSize(1)
        .doesNotContainAnyElementsOf(cluster.nodesOf(P).stream().map(NodeId::new).toList());
  }

  @Test
  void damageIsReported() {
    PlacementCluster cluster = PlacementCluster.of(1);
    cluster.topic(1, 1, 1);
    SegmentRecord last = cluster.last(P);
    List<ReplicaId> replicas = last.replicas();
    NextSegment next =
        (NextSegment) new SuccessorPlanner(cluster.livenessView()).onRoll(P, replicas);
    cluster.apply(
        new io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen(
            List.of(next.item(P, last.id(), 0, 9, 1, true, replicas))));
    assertThat(only(examine(cluster), Finding.Kind.DATA_DAMAGED).partitions()).containsExactly(P);
  }

  @Test
  void unevenLeadersAreGoodToKnow() {
    PlacementCluster cluster = PlacementCluster.of(2);
    cluster.topic(1, 40, 2);
    for (int i = 0; i < 40; i++) {
      PartitionId id = partition(1, i);
      if (cluster.writerOf(id) != 0) {
        cluster.seal(
            id,
            new SuccessorPlanner(cluster.livenessView()).onHandOver(id, node(0)),
            1,
            cluster.last(id).replicas());
      }
    }
    assertThat(only(examine(cluster), Finding.Kind.UNBALANCED).advice())
        .contains("floe cluster rebalance");
    assertThat(examine(cluster).isHealthy()).isTrue();
  }
}
