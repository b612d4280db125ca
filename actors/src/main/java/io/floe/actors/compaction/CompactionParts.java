package io.floe.actors.compaction;

import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.partition.Retention;
import io.floe.actors.partition.SealedSegments;
import io.floe.actors.tiering.NodeTiering;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.WriterId;
import io.floe.storage.SegmentStore;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// What compaction needs of its node.
///
/// @param metadata the latest applied; it shows a command before its proposer gets the result
/// @param livenessView null until the node has one
/// @param mayBlock runs what reads the disk
public record CompactionParts(
    WriterId self,
    CompactionSettings settings,
    SegmentStore store,
    SealedSegments segments,
    Supplier<MetadataState> metadata,
    Supplier<@Nullable LivenessView> livenessView,
    ActorRef<MetadataProtocol> metadataLog,
    CompactionCalls calls,
    Retention.Rolls rolls,
    NodeTiering tiering,
    Executor mayBlock) {

  /// Free disk space beyond the reserve; negative if there is less, or if it is unknown. Files that
  /// await deletion count as used. May block.
  long spareBytes() {
    try {
      return store.shortage() != null ? -1 : store.usableBytes() - settings.reserveBytes();
    } catch (IOException e) {
      return -1;
    }
  }
}
