package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.api.jobs.Jobs;
import io.floe.model.LogSlice;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Blocking reads from peers, for the retention check. A node runs one check at a time.
interface OtherReplicas {

  /// Whole batches of a segment, from the one that contains `offset`.
  LogSlice read(SegmentRecord segment, long offset, long endOffset, int maxBytes)
      throws StoreException;

  /// The summary of a sealed segment; null if no replica responds.
  SegmentReads.@Nullable Summary summary(SegmentRecord segment);

  static OtherReplicas of(ReplicaId self, DataPlane plane, Jobs jobs) {
    // Not the check's own pool, which the waiting check could exhaust.
    PeerSegmentSource peers = PeerSegmentSource.of(self, plane, jobs.run("replica-read"));
    return new OtherReplicas() {
      @Override
      public LogSlice read(SegmentRecord segment, long offset, long endOffset, int maxBytes)
          throws StoreException {
        try {
          return peers.read(segment, offset, endOffset, maxBytes).join();
        } catch (CompletionException e) {
          throw SegmentSource.causeOf(e);
        }
      }

      @Override
      public SegmentReads.@Nullable Summary summary(SegmentRecord segment) {
        return peers.summary(segment).join().orElse(null);
      }
    };
  }
}
