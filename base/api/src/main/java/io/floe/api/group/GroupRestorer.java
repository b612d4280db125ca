package io.floe.api.group;

import io.floe.model.group.GroupExports;
import io.floe.model.metadata.MetadataState;

/// Makes the coordinators' first records from a restore point's exports. Their formats are Kafka's,
/// which only the gateway knows, so a restore finds this with the `ServiceLoader`.
public interface GroupRestorer {
  /// Fits the exports to the metadata of the new cluster.
  GroupExports adapt(GroupExports saved, MetadataState restored);
}
