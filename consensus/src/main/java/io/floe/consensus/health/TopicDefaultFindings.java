package io.floe.consensus.health;

import io.floe.model.NodeId;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds nodes whose `floe.topic-defaults` are not the ones in force. That is normal during a
/// rolling restart, which waits for a healthy cluster, so it is no warning.
final class TopicDefaultFindings {
  private TopicDefaultFindings() {}

  static List<Finding> of(MetadataState state) {
    BrokerSettings settings = state.brokerSettings();
    Map<String, String> inForce = BrokerSettings.asTopicSettings(settings.fileDefaults());
    Map<String, List<NodeId>> differing = new TreeMap<>();
    for (NodeRecord node : state.nodes()) {
      Map<String, String> own = BrokerSettings.asTopicSettings(settings.fileOf(node.id()));
      for (TopicConfig config : TopicConfigRules.highest().all()) {
        if (!config.valueIn(own).equals(config.valueIn(inForce))) {
          String what =
              " the default %s=%s, but the cluster keeps %s"
                  .formatted(config.name(), config.valueIn(own), config.valueIn(inForce));
          differing.computeIfAbsent(what, _ -> new ArrayList<>()).add(node.id());
        }
      }
    }
    String advice =
        "give every node the same floe.topic-defaults and restart those that change; a value takes"
            + " effect when a node starts and all nodes agree, also on existing topics. A default"
            + " that keeps records stays until the files set another value, and one that a topic's table forbids does not take effect";
    List<Finding> findings = new ArrayList<>();
    differing.forEach(
        (what, nodes) ->
            findings.add(
                new Finding(
                    Finding.Kind.TOPIC_DEFAULTS_DIFFER,
                    nodes,
                    List.of(),
                    subject(nodes) + what,
                    advice)));
    return findings;
  }

  private static String subject(List<NodeId> nodes) {
    return nodes.size() == 1
        ? "node " + nodes.getFirst() + " was started with"
        : "nodes " + nodes + " were started with";
  }
}
