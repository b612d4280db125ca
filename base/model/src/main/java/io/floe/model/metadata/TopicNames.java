package io.floe.model.metadata;

import io.floe.model.TopicId;
import org.jspecify.annotations.Nullable;

/// Kafka's rules for topic names: 1 to 249 of `A-Z a-z 0-9 . _ -`, neither "." nor "..".
///
/// Source: Kafka's topic naming rules (names become file and metric names).
public final class TopicNames {
  /// The topic that keeps the state of consumer groups, committed offsets among it.
  public static final String GROUP_OFFSETS = "__consumer_offsets";

  /// The topic that keeps the state of transactional ids. See [TopicId#TRANSACTION_STATE].
  public static final String TRANSACTION_STATE = "__transaction_state";

  /// The topic that keeps the progress of share groups. See [TopicId#SHARE_GROUP_STATE].
  public static final String SHARE_GROUP_STATE = "__share_group_state";

  private TopicNames() {}

  /// Whether the cluster itself writes the topic. Clients may only read it, and its partitions keep
  /// their writers as long as these live: a change of writer makes the next one load all of the
  /// state.
  public static boolean isInternal(TopicId id, String name) {
    return name.equals(GROUP_OFFSETS) || ReservedTopic.of(id) != null;
  }

  /// Says what is wrong with the name, or null when it may be used.
  public static @Nullable String problem(String name) {
    if (name.isEmpty()) {
      return "topic name is empty";
    }
    if (name.length() > MetadataLimits.TOPIC_NAME_LENGTH_MAX) {
      return "topic name has "
          + name.length()
          + " characters, at most "
          + MetadataLimits.TOPIC_NAME_LENGTH_MAX
          + " are allowed";
    }
    if (name.equals(".") || name.equals("..")) {
      return "topic name cannot be \".\" or \"..\"";
    }
    for (int i = 0; i < name.length(); i++) {
      if (!isAllowed(name.charAt(i))) {
        return "topic name has the character at position "
            + i
            + " outside of A-Z, a-z, 0-9, '.', '_' and '-'";
      }
    }
    return null;
  }

  /// Names of equal form cannot live together: metric systems turn '.' into '_'.
  static String collisionForm(String name) {
    return name.replace('.', '_');
  }

  /// Whether the name can collide at all.
  static boolean canCollide(String name) {
    return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
  }

  private static boolean isAllowed(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }
}
