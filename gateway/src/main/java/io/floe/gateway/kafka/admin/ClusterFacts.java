package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.api.admin.AdminConfigs;
import io.floe.consensus.placement.BalancePlan;
import io.floe.consensus.placement.Diagnosis;
import io.floe.consensus.placement.Doctor;
import io.floe.consensus.placement.Finding;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What is known of the cluster and Kafka's protocol has no request for. Shown as the config
/// `value` of topics that cannot exist, as their names have a colon, so that every admin client can
/// see it. The protocol has no strings above 32,767 bytes: what is longer goes on in `value.1`,
/// `value.2` and so on.
///
/// ```
/// floe:doctor          safe TAB node,… LF { severity TAB kind TAB node,… TAB number of partitions TAB
///                      topic-index,… (at most 100) TAB what TAB advice LF }…
/// floe:rebalance       { topic TAB index TAB segment TAB from TAB to TAB reason LF }…
/// floe:segments:TOPIC  see SegmentFacts
/// ```
///
/// Nodes that are being emptied are the config `floe.draining.nodes` of the broker without a name,
/// which to Kafka is all of them: a list that can be changed by append, subtract, set and delete.
public final class ClusterFacts {

  /// A character takes at most three bytes, or two of them four.
  private static final int PART_LENGTH = 10_000;

  private static final String PREFIX = "floe:";
  private static final int PARTITIONS_MAX = 100;

  private ClusterFacts() {}

  static boolean isFact(String topic) {
    return topic.startsWith(PREFIX);
  }

  /// The value, or null when there is no such fact.
  ///
  /// @param voters empty when they are not known
  static @Nullable String of(LogService log, String name, Collection<NodeId> voters) {
    if (name.startsWith(AdminConfigs.SEGMENTS_OF)) {
      TopicRecord topic = log.metadata().topic(name.substring(AdminConfigs.SEGMENTS_OF.length()));
      return topic == null ? null : SegmentFacts.of(topic, livenessView(log));
    }
    return switch (name) {
      case AdminConfigs.DOCTOR -> doctor(log, voters);
      case AdminConfigs.REBALANCE -> rebalance(log);
      default -> null;
    };
  }

  static List<String> parts(String value) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    do {
      int to = Math.min(value.length(), from + PART_LENGTH);
      if (to < value.length() && Character.isHighSurrogate(value.charAt(to - 1))) {
        to--;
      }
      parts.add(value.substring(from, to));
      from = to;
    } while (from < value.length());
    return parts;
  }

  static String drainingNodes(MetadataState metadata) {
    return metadata.nodes().stream()
        .filter(NodeRecord::isDraining)
        .map(node -> node.id().toString())
        .collect(Collectors.joining(","));
  }

  /// Who is live, as this node believes.
  static LivenessView livenessView(LogService log) {
    MetadataState metadata = log.metadata();
    List<NodeId> live = metadata.nodes().stream().map(NodeRecord::id).filter(log::isLive).toList();
    return LivenessView.of(metadata, live);
  }

  private static String doctor(LogService log, Collection<NodeId> voters) {
    MetadataState metadata = log.metadata();
    Diagnosis diagnosis = Doctor.examine(livenessView(log), voters, log.admin().status());
    StringBuilder text =
        new StringBuilder("safe\t").append(join(diagnosis.safeToStop())).append('\n');
    for (Finding finding : diagnosis.findings()) {
      List<String> partitions = new ArrayList<>();
      for (PartitionId id : finding.partitions()) {
        if (partitions.size() < PARTITIONS_MAX) {
          partitions.add(name(metadata, id));
        }
      }
      text.append(
          String.join(
              "\t",
              finding.severity().name(),
              finding.kind().name(),
              join(finding.nodes()),
              Integer.toString(finding.partitions().size()),
              String.join(",", partitions),
              // A path in it may have any character.
              finding.what().replaceAll("[\\t\\n\\r]", " "),
              finding.advice()));
      text.append('\n');
    }
    return text.toString();
  }

  private static String rebalance(LogService log) {
    MetadataState metadata = log.metadata();
    StringBuilder text = new StringBuilder();
    for (BalancePlan.Move move :
        BalancePlan.plan(livenessView(log), BalancePlan.Settings.BY_HAND).moves()) {
      text.append(
          String.join(
              "\t",
              topicName(metadata, move.partition()),
              Integer.toString(move.partition().index()),
              move.segment().toString(),
              move.from().toString(),
              move.to().toString(),
              move.reason().name()));
      text.append('\n');
    }
    return text.toString();
  }

  private static String topicName(MetadataState metadata, PartitionId id) {
    TopicRecord topic = metadata.topic(id.topic());
    return topic == null ? id.topic().toString() : topic.name();
  }

  private static String name(MetadataState metadata, PartitionId id) {
    return topicName(metadata, id) + "-" + id.index();
  }

  private static String join(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(","));
  }
}
