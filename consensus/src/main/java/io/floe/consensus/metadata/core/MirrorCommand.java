package io.floe.consensus.metadata.core;

import io.floe.model.NodeId;
import io.floe.model.mirror.MirrorChange;
import java.util.List;

/// Changes the mirrors.
///
/// @param avoid the nodes that new partitions avoid, as in [MetadataCommand.Placing]
public record MirrorCommand(MirrorChange change, List<NodeId> avoid) implements MetadataCommand {
  public MirrorCommand {
    avoid = List.copyOf(avoid);
  }

  public MirrorCommand(MirrorChange change) {
    this(change, List.of());
  }
}
