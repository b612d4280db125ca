package io.floe.consensus.node;

import io.floe.model.metadata.MetadataState;
import io.floe.model.security.UserRecord;

/// The metadata with which a node began to serve. It tells whether a cluster that the node has
/// founded can be discarded.
///
/// Thread-safety: immutable.
public record FirstServed(long version, boolean hasHadUsers) {
  public static FirstServed of(MetadataState state) {
    return new FirstServed(state.version(), state.security().hasHadUsers());
  }

  /// Whether no client can have had anything acknowledged since. A record needs a topic, so the
  /// metadata decides. The first user does not count: the node creates it from its own settings.
  public boolean isUnused(MetadataState now) {
    boolean hasCreatedFirstUser =
        !hasHadUsers
            && now.security().users().values().stream()
                .anyMatch(user -> user.createdVersion() == UserRecord.FIRST_USER_VERSION);
    return now.version() == version + (hasCreatedFirstUser ? 1 : 0);
  }
}
