package io.floe.actors.transit;

import io.floe.api.log.AppendResult;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An append that a producer has sent to another node than the writer, without its bytes.
///
/// @param write set for a transactional batch
/// @param isNotice whether it stands for [AppendTarget#refused]
/// @param onResult called once, and must not block
public record RelayedAppend(
    PartitionId partition,
    BatchInfo info,
    @Nullable TransactionalWrite write,
    long connection,
    boolean isNotice,
    Consumer<AppendResult> onResult) {
  /// The partitions that this node writes.
  public interface Writers {
    /// Gives a batch to its writer without another parcel, or refuses it if that is not here.
    ///
    /// @param onTaken called once when `batch` is no longer needed
    void append(RelayedAppend request, ByteBuffer batch, Passage passage, Runnable onTaken);
  }
}
