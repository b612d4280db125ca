package io.floe.consensus.metadata.core;

import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the nodes of a replica set so that as few copies as can be share a rack. A node without
/// a rack is a rack of its own.
public final class RackSpread {
  private RackSpread() {}

  /// A replica set around a node that is in it: first the candidates that are `assigned`, in that
  /// order and whatever their racks, then one after the other the candidate whose rack has the
  /// fewest copies so far, among equals the most preferred.
  ///
  /// @param candidates may hold `first`
  /// @param count how many nodes, `first` included; fewer come when there are not so many
  ///   candidates
  /// @param preference the smaller the better; total over the candidates, so that every node that
  ///   computes this comes to the same
  public static List<NodeRecord> around(
      NodeRecord first,
      List<NodeId> assigned,
      Collection<NodeRecord> candidates,
      int count,
      Comparator<NodeRecord> preference) {
    List<NodeRecord> chosen = new ArrayList<>(count);
    chosen.add(first);
    for (NodeId id : assigned) {
      for (NodeRecord candidate : candidates) {
        if (candidate.id().equals(id) && chosen.size() < count && !contains(chosen, candidate)) {
          chosen.add(candidate);
        }
      }
    }
    while (chosen.size() < count) {
      NodeRecord best = best(chosen, candidates, preference);
      if (best == null) {
        break;
      }
      chosen.add(best);
    }
    return chosen;
  }

  private static @Nullable NodeRecord best(
      List<NodeRecord> chosen,
      Collection<NodeRecord> candidates,
      Comparator<NodeRecord> preference) {
    NodeRecord best = null;
    int bestInRack = 0;
    for (NodeRecord candidate : candidates) {
      if (contains(chosen, candidate)) {
        continue;
      }
      int inRack = copiesInRack(chosen, candidate);
      if (best == null
          || inRack < bestInRack
          || (inRack == bestInRack && preference.compare(candidate, best) < 0)) {
        best = candidate;
        bestInRack = inRack;
      }
    }
    return best;
  }

  private static boolean contains(List<NodeRecord> chosen, NodeRecord node) {
    for (NodeRecord other : chosen) {
      if (other.id().equals(node.id())) {
        return true;
      }
    }
    return false;
  }

  /// How many racks the nodes are in.
  public static int racks(Collection<NodeRecord> nodes) {
    // A list, since there are few racks and a repair plan asks this of every segment.
    List<String> racks = new ArrayList<>(nodes.size());
    int withoutRack = 0;
    for (NodeRecord node : nodes) {
      String rack = node.rack();
      if (rack == null) {
        withoutRack++;
      } else if (!racks.contains(rack)) {
        racks.add(rack);
      }
    }
    return racks.size() + withoutRack;
  }

  /// How many of the nodes are in the rack of a node.
  public static int copiesInRack(Collection<NodeRecord> nodes, NodeRecord node) {
    String rack = node.rack();
    int copies = 0;
    for (NodeRecord other : nodes) {
      boolean isSame = rack == null ? other.id().equals(node.id()) : rack.equals(other.rack());
      copies += isSame ? 1 : 0;
    }
    return copies;
  }
}
