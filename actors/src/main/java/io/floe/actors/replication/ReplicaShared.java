package io.floe.actors.replication;

import io.floe.actors.transit.Transit;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import io.floe.storage.SegmentStore;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What all copies of this node share.
///
/// @param self this node and its store
/// @param writer this life of this process; its number is the life of the store, too
/// @param finalizer writes footers
/// @param readable how far readers of this node's copies may see
/// @param mayBlock runs what reads the disk
/// @param onFatal called when the store failed: the node has to stop
record ReplicaShared(
    SegmentStore store,
    DataPlane plane,
    ReplicaId self,
    WriterId writer,
    FenceGroups fences,
    ReplicaFinalizer finalizer,
    ReadableEnds readable,
    Executor mayBlock,
    Supplier<FeatureLevel> featureLevel,
    Consumer<Throwable> onFatal,
    Transit transit) {

  long life() {
    return writer.incarnation().value();
  }
}
