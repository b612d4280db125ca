package io.floe.api.admin;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The object store as one node sees it.
///
/// @param url null if the node has none
/// @param problem why the node cannot tier, or the worst of its findings about tiering
/// @param pins the ids of the clusters for which objects are kept
/// @param behind the first of the partitions whose recent records the newest restore point lacks
/// @param isStoreUnread whether `pins` and `behind` are unknown
/// @param transitBytes what topics with `floe.transit=store` replicated from this node to other
///   racks in the last minute: under `store`, or under the cause for going directly
public record TieringStatus(
    @Nullable String url,
    @Nullable String problem,
    List<String> pins,
    List<String> behind,
    boolean isStoreUnread,
    SortedMap<String, Long> transitBytes) {
  public TieringStatus {
    pins = List.copyOf(pins);
    behind = List.copyOf(behind);
  }
}
