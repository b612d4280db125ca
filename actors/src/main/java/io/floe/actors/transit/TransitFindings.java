package io.floe.actors.transit;

import io.floe.api.admin.ClusterHealth;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells why topics with `floe.transit=store` do not save what they should on one node.
final class TransitFindings {
  /// A few parcels. Less says nothing about the share.
  private static final long JUDGED_BYTES_MIN = 8 << 20;

  private TransitFindings() {}

  /// Null if all is well. Only for a cluster that has such topics.
  ///
  /// @param probeProblem why the node avoids the store, if a probe has failed
  /// @param recent the bytes of each route in the last minute
  static ClusterHealth.@Nullable Finding of(
      MetadataState state,
      NodeId self,
      boolean hasStore,
      @Nullable String probeProblem,
      Map<Route, Long> recent) {
    NodeRecord own = state.node(self);
    if (!hasStore) {
      return unused(
          "floe.tiering.url is not set", "give every node the same floe.tiering settings");
    }
    if (own != null && state.nodes().stream().noneMatch(each -> own.isOutsideRack(each.rack()))) {
      return unused(
          own.rack() == null ? "floe.node.rack is not set" : "no node is in another rack",
          "give every node its zone as floe.node.rack, or set floe.transit=direct");
    }
    if (probeProblem != null) {
      return bypassed(
          ClusterHealth.Severity.WARN,
          "replication avoids the object store (" + probeProblem + ")",
          "writes continue, at the price of direct traffic; check the store with 'floe config check'");
    }
    long total = recent.values().stream().mapToLong(Long::longValue).sum();
    if (total < JUDGED_BYTES_MIN || 2 * recent.getOrDefault(Route.STORE, 0L) >= total) {
      return null;
    }
    Route cause =
        recent.entrySet().stream()
            .filter(each -> each.getKey() != Route.STORE)
            .max(Map.Entry.comparingByValue())
            .orElseThrow()
            .getKey();
    return bypassed(
        cause == Route.SMALL ? ClusterHealth.Severity.INFO : ClusterHealth.Severity.WARN,
        "most bytes of topics with floe.transit=store went directly in the last minute (cause: "
            + TransitMetrics.name(cause)
            + ")",
        advice(cause));
  }

  private static String advice(Route cause) {
    return switch (cause) {
      case SMALL ->
          "so little traffic does not pay for parcels, and still waits for them: raise the producers' batch.size, or set floe.transit=direct";
      case MEMORY -> "raise floe.tiering.transit.buffer-bytes";
      case RESENT ->
          "followers cannot load parcels in time, or are catching up; see the findings of the other nodes, and their floe.tiering.transit.buffer-bytes";
      case SLOW, FAILED, STORE ->
          "see floe_transit_put_seconds and floe_transit_get_seconds, and check the store with 'floe config check'";
    };
  }

  private static ClusterHealth.Finding unused(String why, String advice) {
    return finding(
        ClusterHealth.Severity.WARN,
        "TRANSIT_UNUSED",
        "topics have floe.transit=store, but " + why,
        advice);
  }

  private static ClusterHealth.Finding bypassed(
      ClusterHealth.Severity severity, String what, String advice) {
    return finding(severity, "TRANSIT_BYPASSED", what, advice);
  }

  private static ClusterHealth.Finding finding(
      ClusterHealth.Severity severity, String kind, String what, String advice) {
    return new ClusterHealth.Finding(severity, kind, List.of(), 0, List.of(), what, advice);
  }
}
