package io.floe.model.metadata;

import io.floe.model.TopicId;
import org.jspecify.annotations.Nullable;

/// An internal topic with a fixed id, whose name a feature level reserves. Below that level, a
/// user's topic may have the name.
public enum ReservedTopic {
  TRANSACTION_STATE(TopicNames.TRANSACTION_STATE, FeatureLevel.TRANSACTIONS),
  SHARE_GROUP_STATE(TopicNames.SHARE_GROUP_STATE, FeatureLevel.SHARE_GROUPS);

  private final String topicName;
  private final FeatureLevel level;

  ReservedTopic(String topicName, FeatureLevel level) {
    this.topicName = topicName;
    this.level = level;
  }

  public static @Nullable ReservedTopic of(TopicId id) {
    if (id.equals(TopicId.TRANSACTION_STATE)) {
      return TRANSACTION_STATE;
    }
    return id.equals(TopicId.SHARE_GROUP_STATE) ? SHARE_GROUP_STATE : null;
  }

  /// The topic that the cluster could not create beside one of this name, or null.
  public static @Nullable ReservedTopic blockedBy(String name) {
    for (ReservedTopic reserved : values()) {
      if (TopicNames.collisionForm(name).equals(reserved.topicName)) {
        return reserved;
      }
    }
    return null;
  }

  public String topicName() {
    return topicName;
  }

  public FeatureLevel level() {
    return level;
  }
}
