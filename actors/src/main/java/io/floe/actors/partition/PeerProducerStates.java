package io.floe.actors.partition;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The producer tables of other nodes' copies.
@FunctionalInterface
public interface PeerProducerStates {

  /// Asks a node for the table of a segment.
  ///
  /// @param onTable called once, on a thread that must not be blocked; with null when none came
  void fetch(NodeId from, SegmentId segment, Consumer<byte @Nullable []> onTable);
}
