package io.floe.api.share;

import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.share.Acknowledgement;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// One member's locks in the partitions that this node leads. [ShareFetch] acquires from several
/// partitions and waits for records.
///
/// Each call checks the present rights of the caller that opened the session: READ on the group and
/// on the topic.
///
/// Thread-safety: any thread; nothing blocks. Stages complete on threads of the node, which must
/// not be blocked. Errors: stages fail with [ShareException] or `AccessDeniedException`.
public interface ShareSession extends AutoCloseable {
  /// How long a lock lasts unless it is renewed.
  int lockMillis();

  /// Locks and reads the records that are available now, which may be none.
  ///
  /// @param completesBatch whether to exceed `recordsMax` up to the end of a stored batch
  /// @param bytesMax the first batch is returned even if it is larger
  CompletionStage<AcquiredRecords> acquire(
      PartitionId partition, int recordsMax, boolean completesBatch, int bytesMax);

  /// What [#acquire] would find with these limits. It locks nothing, and fails as that would.
  CompletionStage<Backlog> backlog(PartitionId partition, int recordsMax, int bytesMax);

  /// Calls `wake` once when [#acquire] may return records or fail; at once if it may now. `wake`
  /// must not block.
  PartitionLog.Wait await(PartitionId partition, Runnable wake);

  /// Whether records of the partition may be waiting for this session's acknowledgements.
  boolean holdsUp(PartitionId partition);

  /// Applies all acknowledgements or none, before it returns. The stage completes when their effect
  /// is committed, and fails after at most `Groups.CALL_TIMEOUT_SECONDS`.
  ///
  /// @param acknowledgements ascending and disjoint
  CompletionStage<Void> acknowledge(PartitionId partition, List<Acknowledgement> acknowledgements);

  /// Releases the session's locks. Idempotent.
  @Override
  void close();
}
