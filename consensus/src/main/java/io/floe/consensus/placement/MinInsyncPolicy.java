package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses an explicit replication factor that would be lowered below `min.insync.replicas`.
///
/// The replication factor is lowered to the number of nodes, and the ack quorum with it. A user who
/// asks for three replicas and `min.insync.replicas=2` on one node would get acknowledgements from
/// one disk. A user who asks for one replica gets what was asked for: `min.insync.replicas` is
/// capped at the replication factor.
///
/// Admin operations apply this policy before they propose a command; the state machine does not,
/// because every version must decide a committed command in the same way. The cluster can also
/// shrink afterwards, so the doctor reports the topics whose ack quorum is too small.
public final class MinInsyncPolicy {
  private static final String NAME = TopicConfigs.MIN_INSYNC_REPLICAS.name();

  private MinInsyncPolicy() {}

  /// Returns why the topic must not be created, or null. Mistakes that the state machine refuses
  /// itself, such as a name that is taken, are left to it.
  public static @Nullable Refusal refusal(MetadataState state, CreateTopic create) {
    Map<String, String> defaults =
        TopicNames.isInternal(create.id(), create.name()) ? Map.of() : state.topicDefaults();
    return state.topic(create.name()) != null
        ? null
        : refusal(state, create.replicationFactor(), parse(create.configs().get(NAME), defaults));
  }

  /// Returns why the topic must not be altered, or null. A change that sets no other replication
  /// factor always passes: the metadata does not say whether the stored one was explicit.
  public static @Nullable Refusal refusal(MetadataState state, AlterTopicConfigs alter) {
    TopicRecord topic = state.topic(alter.id());
    if (topic == null) {
      return null;
    }
    Integer requested = alter.replicationFactor();
    int factor = requested == null ? topic.replicationFactor() : requested;
    int minInsync = parse(topic.configs().get(NAME), topic.defaults());
    for (ConfigChange change : alter.changes()) {
      if (change.name().equals(NAME)) {
        minInsync = parse(change.value(), topic.defaults());
      }
    }
    return factor != topic.replicationFactor() ? refusal(state, factor, minInsync) : null;
  }

  private static @Nullable Refusal refusal(MetadataState state, int factor, int minInsync) {
    int nodes = Math.max(1, state.takerCount());
    if (Math.min(minInsync, factor) <= nodes) {
      return null;
    }
    return new Refusal(
        Refusal.Reason.INVALID_REPLICATION_FACTOR,
        "replication factor %d would be lowered to %d, the number of nodes that can hold a replica,"
                .formatted(factor, nodes)
            + " which is below %s=%d: add nodes or lower %s".formatted(NAME, minInsync, NAME));
  }

  /// An unset or invalid value counts as the default; the state machine refuses an invalid one.
  private static int parse(@Nullable String value, Map<String, String> defaults) {
    return Integer.parseInt(
        value == null || TopicConfigRules.highest().problem(NAME, value) != null
            ? TopicConfigs.MIN_INSYNC_REPLICAS.valueIn(defaults)
            : value.strip());
  }
}
