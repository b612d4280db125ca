package io.floe.actors.partition;

import io.floe.actors.transit.Parcels;
import io.floe.actors.transit.Passage;
import io.floe.actors.transit.Transit;
import io.floe.api.log.AppendResult;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Takes the appends of a partition through the node's [Parcels], if its topic replicates through
/// the object store or earlier appends are still there.
///
/// Thread-safety: any thread.
record ParcelRoute(Transit transit, PartitionDirectory directory, PartitionState state) {

  /// The rest of an append.
  interface Next {
    void send(ServedPartition served, ByteBuffer batch, Runnable onTaken, Passage passage);
  }

  boolean isUsed() {
    Parcels parcels = transit.parcels();
    return parcels != null && (state.hasStoreTransit() || parcels.isBusy(state.id()));
  }

  /// Continues with the partition as it is served at the release. It may have left this node and
  /// come back meanwhile, and a producer's later batches then go to the new writer too.
  void send(ByteBuffer batch, Runnable onTaken, Consumer<AppendResult> onResult, Next next) {
    Objects.requireNonNull(transit.parcels())
        .send(
            state.id(),
            state.hasStoreTransit() ? transit.recipients(state.record()) : List.of(),
            batch,
            () -> ListenerCallback.run(onTaken),
            new Parcels.Destination() {
              @Override
              public void append(ByteBuffer released, Runnable onReleasedTaken, Passage passage) {
                ServedPartition served = directory.served(state.id());
                if (served == null) {
                  onReleasedTaken.run();
                  refuse();
                } else {
                  next.send(served, released, onReleasedTaken, passage);
                }
              }

              @Override
              public void refuse() {
                AppendResult refused =
                    new AppendResult.Refused(
                        state.isDeleted()
                            ? AppendResult.Reason.UNKNOWN_PARTITION
                            : AppendResult.Reason.NOT_WRITER,
                        "partition " + state.id() + " is no longer served here");
                ListenerCallback.run(() -> onResult.accept(refused));
              }
            });
  }
}
