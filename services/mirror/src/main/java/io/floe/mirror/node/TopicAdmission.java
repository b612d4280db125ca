package io.floe.mirror.node;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.core.SettingsPlan;
import io.floe.mirror.sync.TopicCopier;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorTopic;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Predicts which of the source's topics this cluster would take, one after another.
///
/// Thread-safety: none; it blocks.
final class TopicAdmission {
  private final LocalCluster cluster;
  private final MetadataState state;
  private final int replicationFactor;
  private final Map<String, MirrorTopic> own = new HashMap<>();
  private int topics;
  private long partitions;

  TopicAdmission(LocalCluster cluster, String mirror, int replicationFactor) {
    this.cluster = cluster;
    this.replicationFactor = replicationFactor;
    state = cluster.metadata();
    state.mirrors().topicsOf(mirror).forEach(topic -> own.put(topic.name(), topic));
    topics = state.mirrors().topics().size();
    state.topics().forEach(topic -> partitions += topic.partitions().size());
  }

  /// Why the topic would not be copied. Otherwise null, and it counts toward the limits.
  @Nullable String problem(String name, int partitionCount, SettingsPlan settings) {
    MirrorTopic known = own.get(name);
    if (known != null) {
      if (!known.isMirrored()) {
        return "it is promoted";
      }
      return known.hasFailed() ? "it has failed: " + known.reason() : null;
    }
    String problem = TopicCopier.nameProblem(state, name);
    if (problem != null) {
      return problem;
    }
    if (topics >= MirrorLimits.TOPICS_MAX) {
      return "the mirrors would have more than " + MirrorLimits.TOPICS_MAX + " topics";
    }
    if (partitions + partitionCount > MetadataLimits.CLUSTER_PARTITIONS_MAX) {
      return "the cluster would have more than "
          + MetadataLimits.CLUSTER_PARTITIONS_MAX
          + " partitions";
    }
    TopicSpec spec = TopicSpec.of(name, partitionCount, replicationFactor, settings.configs());
    if (cluster.await(cluster.node().admin().createTopic(Caller.NODE, spec, true))
        instanceof AdminResult.Refused refused) {
      return refused.message();
    }
    topics++;
    partitions += partitionCount;
    return null;
  }
}
