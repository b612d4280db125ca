package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.transit.Transit;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.ClusterClock;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import io.floe.storage.SegmentStore;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// What every partition of this node shares.
///
/// @param self this life of this process
/// @param replica this store
/// @param metadataLog where rolls are proposed
/// @param pendingBytesMax bytes of appends to one partition that were not answered yet
/// @param writerSettings bounds of each segment writer
/// @param footers what is done with segments that are sealed or deleted
/// @param onFatal called when the store failed: the node has to stop
/// @param diskStallMax a disk that takes nothing for so long counts as failed
/// @param plane the way to followers; null where there never are any
/// @param livenessView what this node believes of the others; null before it knows
/// @param isMetadataAnswering whether a roll that is proposed now is likely to be answered
/// @param mayBlock runs what reads the disk
/// @param onWriterFenced called when a writer ended although nobody may be sealing its segment
/// @param onDamaged called when a read met damage in a copy here
public record PartitionShared(
    SegmentStore store,
    Footers footers,
    WriterId self,
    ReplicaId replica,
    ActorRef<MetadataProtocol> metadataLog,
    ActorRef<RollProposer.Command> rolls,
    long pendingBytesMax,
    WriterSettings writerSettings,
    Consumer<Throwable> onFatal,
    Duration diskStallMax,
    @Nullable DataPlane plane,
    Supplier<@Nullable LivenessView> livenessView,
    BooleanSupplier isMetadataAnswering,
    Executor mayBlock,
    BiConsumer<PartitionId, SegmentId> onWriterFenced,
    Consumer<SegmentId> onDamaged,
    TrafficMetrics traffic,
    ReplicationMetrics replicationMetrics,
    PartitionTransactions transactions,
    ClusterClock clock,
    Jobs jobs,
    Transit transit) {

  ProducerStates tables() {
    return footers.tables();
  }
}
