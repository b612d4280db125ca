package io.floe.model.metadata;

import java.util.List;
import java.util.Set;

/// Which topic settings a mirror takes from the source. The metadata state machine applies this, so
/// a change needs a new feature level.
public final class MirrorSettings {
  private static final List<String> LOCAL_PREFIXES =
      List.of("floe.", "remote.", "local.retention.");

  private static final Set<String> LOCAL =
      Set.of(
          TopicConfigs.MIN_INSYNC_REPLICAS.name(),
          TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE.name(),
          ReplicationThrottle.LEADER.replicas().name(),
          ReplicationThrottle.FOLLOWER.replicas().name());

  private MirrorSettings() {}

  /// Whether the setting is about a cluster's replicas and storage, and so stays with each cluster.
  public static boolean isLocal(String name) {
    return LOCAL.contains(name) || LOCAL_PREFIXES.stream().anyMatch(name::startsWith);
  }

  public static boolean isCopied(String name) {
    TopicConfig config = TopicConfigRules.at(FeatureLevel.MIRRORS).named(name);
    return config != null && config.hasEffect() && !isLocal(name);
  }

  /// Whether clients may not change the setting of a mirrored topic.
  public static boolean isLocked(String name) {
    return isCopied(name) || name.equals(TopicConfigs.FLOE_DURABILITY.name());
  }
}
