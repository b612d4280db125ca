package io.floe.api.admin;

import io.floe.model.NodeId;
import java.util.List;

/// The feature level of a cluster, and whether its nodes allow a higher one.
///
/// @param targetLevel the highest level that the reporting node supports
/// @param changes what finalizing the target level would change, in sentences for an operator
/// @param nodes every registered node and every member of the metadata quorum, in id order
public record UpgradeStatus(int level, int targetLevel, List<String> changes, List<Node> nodes) {
  private static final String COMPACTION_OF =
      "Compaction will remove superseded records from topic ";

  public UpgradeStatus {
    changes = List.copyOf(changes);
    nodes = List.copyOf(nodes);
  }

  /// What one node supports.
  ///
  /// @param lowestLevel 0, like `highestLevel`, if the node did not answer
  /// @param obstacle why it keeps the cluster from the target level, or empty
  public record Node(NodeId id, int lowestLevel, int highestLevel, String obstacle) {
    public boolean hasAnswered() {
      return highestLevel > 0;
    }
  }

  /// The sentence of [#changes] for a topic whose compaction begins at the target level. The topics
  /// travel as sentences, so that the command line of an earlier release lists them too.
  public static String compactionOf(String topic) {
    return COMPACTION_OF + topic + ".";
  }

  /// The topics that have a [#compactionOf] sentence, in name order.
  public List<String> topicsToCompact() {
    return changes.stream()
        .filter(change -> change.startsWith(COMPACTION_OF))
        .map(change -> change.substring(COMPACTION_OF.length(), change.length() - 1))
        .toList();
  }

  /// Whether the cluster is at the target level.
  public boolean isFinalized() {
    return level >= targetLevel;
  }

  /// Whether the cluster is below the target level and every node is ready for it.
  public boolean canFinalize() {
    return !isFinalized() && obstacles().isEmpty();
  }

  /// The obstacles of all nodes, each once. Each names its node or topic.
  public List<String> obstacles() {
    return nodes.stream()
        .map(Node::obstacle)
        .filter(obstacle -> !obstacle.isEmpty())
        .distinct()
        .toList();
  }
}
