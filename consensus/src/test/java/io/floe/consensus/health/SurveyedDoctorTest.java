package io.floe.consensus.health;

import static io.floe.consensus.placement.PlacementCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.health.Finding.Kind;
import io.floe.consensus.health.NodeReport.DataKeys;
import io.floe.consensus.health.Survey.Port;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.PlacementCluster;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The doctor with the reports of all nodes, on a model of the network between them.
class SurveyedDoctorTest {
  private static final DataKeys KEY = new DataKeys("aes-gcm", List.of(1));

  private PlacementCluster cluster = PlacementCluster.of(3);
  private List<NodeId> voters = nodes(0, 1, 2);
  private boolean hasLeader = true;
  private final Set<Set<NodeId>> udpCuts = new HashSet<>();
  private final Set<Set<NodeId>> tcpCuts = new HashSet<>();
  private final Set<NodeId> ofEarlierRelease = new HashSet<>();
  private final Map<NodeId, Port> absent = new HashMap<>();
  private final Map<NodeId, DataKeys> keys = new HashMap<>();
  private final Map<NodeId, Map<String, Integer>> settings = new HashMap<>();
  private final Map<NodeId, String> nativeAddresses = new HashMap<>();

  @Test
  void findsNothingInAHealthyCluster() {
    cluster.topic(1, 6, 3);
    assertThat(askAt(0).findings()).isEmpty();
    assertThat(askAt(0).safeToStop()).hasSize(3);
  }

  @Test
  void tellsAStoppedNodeFromASilentHostAndAHungProcess() {
    cluster.topic(1, 1, 3);
    absent.put(node(2), Port.REFUSES);
    assertThat(only(Kind.NODE_DOWN).what())
        .isEqualTo("node 2 is stopped: nothing listens at host-2:25520");
    assertThat(only(Kind.UNDER_REPLICATED).advice()).startsWith("start node 2");
    absent.put(node(2), Port.SILENT);
    assertThat(only(Kind.NODE_DOWN).what()).endsWith("host-2:25520 does not answer");
    absent.put(node(2), Port.UNRESOLVED);
    assertThat(only(Kind.NODE_DOWN).what()).endsWith("unknown to DNS");
    absent.put(node(2), Port.ACCEPTS);
    assertThat(only(Kind.NODE_DOWN).what()).contains("although a process listens");
    assertThat(only(Kind.UNDER_REPLICATED).advice()).startsWith("reconnect node 2");
  }

  @Test
  void blamesTheNodeWithoutUdpAlsoWhenThatNodeIsAsked() {
    cluster.topic(1, 1, 3);
    cut(udpCuts, 2, 0, 1);
    Finding down = only(Kind.NODE_DOWN);
    assertThat(down.what()).isEqualTo("node 2 is running, but cannot replicate with nodes 0 and 1");
    assertThat(down.advice()).contains("UDP", "host-2:7000");
    assertThat(askAt(2).findings())
        .map(Finding::advice)
        .noneMatch(advice -> advice.startsWith("start") || advice.contains("force-seal"));
  }

  @Test
  void blamesTheNodeWithoutTcp() {
    cut(tcpCuts, 0, 1, 2);
    assertThat(only(Kind.NODE_DOWN).what())
        .isEqualTo(
            "node 0 is running, but has no connection with nodes 1 and 2 on the cluster port");
  }

  @Test
  void blamesOnlyTheLinkIfAThirdNodeReachesBothEnds() {
    cut(udpCuts, 0, 2);
    assertThat(only(Kind.LINK_BROKEN).what()).startsWith("node 0 cannot replicate with node 2");
    cut(tcpCuts, 0, 2);
    assertThat(only(Kind.LINK_BROKEN).advice()).contains("TCP");
    assertThat(askAt(0).findings()).hasSize(1);
    assertThat(askAt(0).safeToStop()).doesNotContain(node(1));
  }

  /// Each of the three links is whole, or lacks UDP, TCP or both.
  @Test
  void givesOneVerdictOnEveryNetworkInWhichCallsReachAllNodes() {
    cluster.topic(1, 3, 3);
    int[][] links = {{0, 1}, {0, 2}, {1, 2}};
    for (int faults = 1; faults < 64; faults++) {
      udpCuts.clear();
      tcpCuts.clear();
      for (int link = 0; link < 3; link++) {
        if ((faults >> (2 * link) & 1) != 0) {
          cut(udpCuts, links[link][0], links[link][1]);
        }
        if ((faults >> (2 * link) & 2) != 0) {
          cut(tcpCuts, links[link][0], links[link][1]);
        }
      }
      for (int at = 0; at < 3; at++) {
        assertThat(askAt(at).isHealthy()).as("faults %d at %d", faults, at).isFalse();
        if (udpCuts.stream().noneMatch(tcpCuts::contains)) {
          assertThat(askAt(at)).as("faults %d at %d", faults, at).isEqualTo(askAt(0));
        }
      }
    }
  }

  @Test
  void prefersTheSideWithTheMetadataLeaderToTheLargerOne() {
    Map<NodeId, NodeReport> reports = new TreeMap<>();
    for (NodeId id : nodes(0, 1, 2, 3, 4)) {
      List<NodeId> side = id.value() < 3 ? nodes(0, 1, 2) : nodes(3, 4);
      reports.put(id, new NodeReport(side, side, id.value() >= 3, Map.of(), KEY, Map.of(), null));
    }
    assertThat(new Connectivity(reports.keySet(), reports).live())
        .containsExactly(node(3), node(4));
  }

  @Test
  void countsANodeOfAnEarlierReleaseAsLiveOnlyIfAllOthersDo() {
    ofEarlierRelease.add(node(2));
    assertThat(askAt(0).findings()).isEmpty();
    cut(udpCuts, 1, 2);
    assertThat(askAt(0).findings()).map(Finding::kind).containsExactly(Kind.NODE_DOWN);
    assertThat(askAt(0).findings().getFirst().nodes()).containsExactly(node(2));
  }

  @Test
  void reportsALostQuorumInsteadOfAFailoverThatCannotHappen() {
    cluster = PlacementCluster.of(5);
    cluster.topic(1, 5, 5);
    absent.putAll(Map.of(node(0), Port.REFUSES, node(1), Port.REFUSES));
    hasLeader = false;
    Diagnosis diagnosis = askAt(4);
    Finding lost = diagnosis.findings().getFirst();
    assertThat(lost.kind()).isEqualTo(Kind.QUORUM_LOST);
    assertThat(lost.nodes()).containsExactly(node(0), node(1));
    assertThat(lost.advice()).startsWith("bring back 1 of nodes 0 and 1");
    assertThat(diagnosis.findings())
        .map(Finding::kind)
        .contains(Kind.NOT_WRITABLE)
        .doesNotContain(Kind.FAILING_OVER);
    assertThat(diagnosis.safeToStop()).isEmpty();
  }

  @Test
  void anIsolatedNodeSaysThatItMayBeTheOneThatIsCutOff() {
    absent.putAll(Map.of(node(0), Port.SILENT, node(1), Port.SILENT));
    hasLeader = false;
    assertThat(only(Kind.QUORUM_LOST).advice()).contains("this node may be the one");
  }

  @Test
  void callsNothingHealthyOrSafeWithoutALeader() {
    hasLeader = false;
    cut(udpCuts, 0, 1, 2);
    cut(udpCuts, 1, 2);
    assertThat(only(Kind.NO_METADATA_LEADER).severity()).isEqualTo(Finding.Severity.WARN);
    udpCuts.clear();
    voters = List.of();
    assertThat(askAt(0).isHealthy()).isFalse();
    assertThat(askAt(0).safeToStop()).isEmpty();
  }

  @Test
  void namesARackWithHalfOfTheVotersIfThreeRacksExist() {
    cluster = PlacementCluster.ofRacks("a", "a", "b", "b", "c");
    assertThat(only(Kind.VOTERS_IN_ONE_RACK).what()).startsWith("rack a has 2 of the 3");
    voters = nodes(0, 2, 4);
    assertThat(askAt(0).findings()).isEmpty();
    cluster = PlacementCluster.ofRacks("a", "a", "b", "b", "b");
    assertThat(askAt(0).findings()).isEmpty();
  }

  @Test
  void namesTheNodeWithAnotherKey() {
    keys.put(node(0), new DataKeys("aes-gcm", List.of(2)));
    assertThat(only(Kind.KEYS_DIFFER).what())
        .isEqualTo("the data key of node 0 does not match that of nodes 1 and 2");
    cut(udpCuts, 0, 1, 2);
    assertThat(only(Kind.NODE_DOWN).what()).endsWith("their data keys do not match");
    keys.put(node(0), new DataKeys("none", List.of()));
    assertThat(only(Kind.KEYS_DIFFER).what())
        .startsWith("floe.replication.authentication of node 0");
  }

  @Test
  void acceptsEveryStepOfAKeyRotationButNoSkippedOne() {
    List<List<Integer>> steps = List.of(List.of(1), List.of(1, 2), List.of(2, 1), List.of(2));
    for (int ahead = 0; ahead < steps.size(); ahead++) {
      for (int behind = 0; behind <= ahead; behind++) {
        keys.put(node(0), new DataKeys("aes-gcm", steps.get(ahead)));
        keys.put(node(1), new DataKeys("aes-gcm", steps.get(behind)));
        keys.put(node(2), keys.get(node(1)));
        assertThat(askAt(1).isHealthy()).as("%d, %d", ahead, behind).isEqualTo(ahead - behind < 2);
      }
    }
  }

  /// The node accepts the others' key, but they do not accept its own.
  @Test
  void namesTheNodeThatSkippedAStepOfARotation() {
    keys.put(node(0), new DataKeys("aes-gcm", List.of(2, 1)));
    keys.put(node(1), new DataKeys("aes-gcm", List.of(1)));
    keys.put(node(2), keys.get(node(1)));
    assertThat(only(Kind.KEYS_DIFFER).nodes()).containsExactly(node(0));
  }

  @Test
  void namesRunningNodesThatAdvertiseOneAddress() {
    register(2, "HOST-0.", "host-2", List.of());
    assertThat(only(Kind.ADDRESS_SHARED).what())
        .isEqualTo("nodes 0 and 2 advertise the same address to clients: host-0:9092");
    absent.put(node(0), Port.REFUSES);
    assertThat(askAt(1).findings()).map(Finding::kind).doesNotContain(Kind.ADDRESS_SHARED);
    absent.clear();
    register(2, "host-2", "host-1", List.of());
    assertThat(only(Kind.ADDRESS_SHARED).what()).endsWith("to other nodes: host-1:7000");
    register(2, "host-2", "host-2", List.of());
    nativeAddresses.putAll(Map.of(node(0), "localhost:9192", node(1), "127.0.0.1:9192"));
    assertThat(only(Kind.LISTENER_SHARED).nodes()).containsExactly(node(0), node(1));
    assertThat(only(Kind.LISTENER_SHARED).severity()).isEqualTo(Finding.Severity.INFO);
  }

  @Test
  void namesALoopbackAddressUnlessAllNodesAdvertiseOne() {
    register(1, "localhost", "host-1", List.of());
    assertThat(only(Kind.ADDRESS_LOOPBACK).nodes()).containsExactly(node(1));
    assertThat(only(Kind.ADDRESS_LOOPBACK).severity()).isEqualTo(Finding.Severity.INFO);
    register(0, "127.0.0.2", "host-0", List.of());
    assertThat(only(Kind.ADDRESS_LOOPBACK).nodes()).containsExactly(node(0), node(1));
    register(2, "::1", "host-2", List.of());
    assertThat(askAt(0).findings()).isEmpty();
  }

  @Test
  void namesSettingsThatDifferWithoutFailingARollingRestart() {
    settings.putAll(
        Map.of(
            node(0), Map.of("floe.tiering.url", 1),
            node(1), Map.of("floe.tiering.url", 2, "floe.tables.url", 3),
            node(2), Map.of("floe.tiering.url", 2)));
    Finding differs = only(Kind.SETTINGS_DIFFER);
    assertThat(differs.what())
        .isEqualTo("floe.tiering.url has one value on nodes 1 and 2, and another on node 0");
    assertThat(differs.nodes()).containsExactly(node(0));
    assertThat(askAt(0).isHealthy()).isTrue();
  }

  @Test
  void namesNodesThatLackAListenerOrARack() {
    cluster.apply(RaiseFeatureLevel.supportedByAll(metadata(), FeatureLevel.HIGHEST));
    register(2, "host-2", "host-2", List.of(new KafkaEndpoint("OUTSIDE", "host-2", 9094)));
    assertThat(only(Kind.SETTINGS_DIFFER).what())
        .startsWith("nodes 0 and 1 lack the listener OUTSIDE");
    cluster = PlacementCluster.ofRacks("a", null, "b");
    assertThat(only(Kind.SETTINGS_DIFFER).what()).startsWith("node 1 lacks a rack");
  }

  private void register(int id, String kafkaHost, String dataHost, List<KafkaEndpoint> listeners) {
    NodeRecord old = metadata().node(node(id));
    ProcessIncarnation next = new ProcessIncarnation(old.process().value() + 1);
    cluster.apply(
        RegisterNode.over(
            old,
            new NodeRecord(
                old.id(),
                old.store(),
                next,
                kafkaHost,
                9092,
                null,
                dataHost,
                7000,
                false,
                listeners)));
  }

  /// The one finding of this kind, which every running node must report alike.
  private Finding only(Kind kind) {
    List<Diagnosis> verdicts =
        all().stream().filter(id -> !absent.containsKey(id)).map(id -> askAt(id.value())).toList();
    assertThat(verdicts).containsOnly(verdicts.getFirst());
    List<Finding> findings =
        verdicts.getFirst().findings().stream().filter(each -> each.kind() == kind).toList();
    assertThat(findings).as("%s in %s", kind, verdicts.getFirst()).hasSize(1);
    return findings.getFirst();
  }

  private Diagnosis askAt(int id) {
    Connectivity connectivity = survey(survey(node(id)).examiner(node(id)));
    return Doctor.examine(
        LivenessView.of(metadata(), connectivity.live()),
        voters,
        cluster.status(),
        new Survey(connectivity, absent, hasLeader));
  }

  private Connectivity survey(NodeId asker) {
    Map<NodeId, NodeReport> reports = new TreeMap<>();
    for (NodeId id : all()) {
      if (!ofEarlierRelease.contains(id)
          && (isOpen(udpCuts, asker, id) || isOpen(tcpCuts, asker, id))) {
        List<NodeId> reachable = all().stream().filter(to -> isOpen(tcpCuts, id, to)).toList();
        Map<NodeId, String> addresses = new TreeMap<>();
        absent.keySet().forEach(other -> addresses.put(other, "host-" + other + ":25520"));
        reports.put(
            id,
            new NodeReport(
                reachable.stream().filter(to -> isOpen(udpCuts, id, to)).toList(),
                reachable,
                hasLeader,
                addresses,
                keys.getOrDefault(id, KEY),
                settings.getOrDefault(id, Map.of()),
                nativeAddresses.get(id)));
      }
    }
    return new Connectivity(all(), reports);
  }

  private boolean isOpen(Set<Set<NodeId>> cuts, NodeId from, NodeId to) {
    return from.equals(to) || (!absent.containsKey(to) && !cuts.contains(Set.of(from, to)));
  }

  private static void cut(Set<Set<NodeId>> cuts, int one, int... others) {
    nodes(others).forEach(other -> cuts.add(Set.of(node(one), other)));
  }

  private MetadataState metadata() {
    return cluster.livenessView().metadata();
  }

  private List<NodeId> all() {
    return metadata().nodes().stream().map(NodeRecord::id).toList();
  }

  private static List<NodeId> nodes(int... ids) {
    return Arrays.stream(ids).mapToObj(PlacementCluster::node).toList();
  }
}
