package io.floe.consensus.metadata.core;

import io.floe.model.metadata.MetadataState;
import io.floe.model.security.UserRecord;
import java.util.List;

/// Tells what a client has changed from what a new cluster does by itself. A cluster with no change
/// of the first kind can be discarded: it has acknowledged nothing, since a record needs a topic.
public final class ClusterUse {
  private ClusterUse() {}

  /// Whether a client may have caused these events. Only the creation of the first user, restore
  /// points and sweeps are known to be automatic.
  public static boolean isUse(MetadataState before, List<MetadataEvent> events) {
    return !events.stream().allMatch(event -> isAutomatic(before, event));
  }

  private static boolean isAutomatic(MetadataState before, MetadataEvent event) {
    return switch (event) {
      case MetadataEvent.UserSet(UserRecord user) ->
          !before.security().hasHadUsers()
              && user.createdVersion() == UserRecord.FIRST_USER_VERSION;
      case TieringEvent.StateSet set -> set.state().retired().equals(before.tiering().retired());
      default -> false;
    };
  }
}
