package io.floe.multijvm.fault;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ClusterHealth;
import io.floe.model.NodeId;
import io.floe.multijvm.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What the doctor must say while a fault lasts: it names the victims and the cause, and calls no
/// other node down.
///
/// @param kind of the findings that name the victims
/// @param cause a part of their text
/// @param isVictimAsked whether the victims must say the same as the other nodes
public record Symptom(String kind, Set<Integer> victims, String cause, boolean isVictimAsked) {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// Every node responds, and none calls another down.
  static final Symptom NO_NODE_DOWN = new Symptom("NODE_DOWN", Set.of(), "", true);

  static Symptom stopped(Set<Integer> victims) {
    return new Symptom("NODE_DOWN", victims, "is stopped", false);
  }

  static Symptom unresponsive(int victim) {
    return new Symptom("NODE_DOWN", Set.of(victim), "although a process listens", false);
  }

  static Symptom unreachable(Set<Integer> victims) {
    return new Symptom("NODE_DOWN", victims, "is not reachable", false);
  }

  static Symptom withoutReplication(int victim) {
    return new Symptom("NODE_DOWN", Set.of(victim), "is running, but cannot replicate", true);
  }

  /// Asks each node in turn until it gives this diagnosis.
  Proof await(TestCluster cluster) throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    Set<Integer> asked = new TreeSet<>(cluster.ids());
    asked.removeIf(id -> victims.contains(id) && !isVictimAsked);
    for (int id : asked) {
      while (true) {
        String said;
        try (ClusterConnection node = cluster.connect(id)) {
          ClusterHealth health = node.cluster().health();
          if (isShownBy(health)) {
            break;
          }
          said = health.findings().stream().map(ClusterHealth.Finding::what).toList().toString();
        } catch (RemoteException e) {
          said = e.toString();
        }
        if (System.nanoTime() > end) {
          return new Proof(false, "expected " + this + ", but node " + id + " says " + said);
        }
        Thread.sleep(200);
      }
    }
    return new Proof(true, "nodes " + asked + " report " + kind + " of " + new TreeSet<>(victims));
  }

  boolean isShownBy(ClusterHealth health) {
    Set<Integer> named = new TreeSet<>();
    for (ClusterHealth.Finding finding : health.findings()) {
      List<Integer> nodes = finding.nodes().stream().map(NodeId::value).toList();
      if (finding.kind().equals(kind) && finding.what().contains(cause)) {
        named.addAll(nodes);
      } else if (finding.kind().equals("NODE_DOWN") && !victims.containsAll(nodes)) {
        return false;
      }
    }
    return named.equals(victims);
  }
}
