package io.floe.consensus.replication.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.keys.VersionConflict;

/// What a writer wants done. The calls of one step are the effects in their order: the shell
/// carries each out, or queues them, in that order. None may call the writer again.
public interface WriterEffects {

  /// Offset in [#acked] when it is not known any more.
  long FORGOTTEN_OFFSET = -1;

  /// Give the batch of this request to the store, and to the followers, with this place.
  void write(long token, long baseOffset, int epoch);

  /// Readers may see everything below `highWatermark`. Comes before the acks that it allows, so
  /// that who hears an ack can read the record.
  void advanceHighWatermark(long highWatermark);

  /// Answer: the batch is on the ack quorum's disks.
  ///
  /// @param baseOffset of the original when it is a duplicate; [#FORGOTTEN_OFFSET] when the
  ///   producer has so many newer batches in the log that nobody remembers where it lies
  void acked(long token, long baseOffset, boolean isDuplicate);

  /// Answer: nothing of the batch is in the log.
  void refused(long token, AppendRefusal reason);

  /// Answer: the batch may be in the log or not.
  void unknown(long token);

  /// Refuses a batch for a version that is committed. The host confirms the leadership before it
  /// tells the client.
  default void versionConflict(long token, VersionConflict conflict) {
    throw new BrokenInvariant("K1 OneChain", "the writer's shell does not check versions");
  }

  /// Propose `SealAndOpen` of the segment at `endOffset`, with the store's digest there and
  /// [WriterCore#finalReplicas()].
  void proposeSealAndOpen(long endOffset);

  /// Ask every follower whether it is fenced (`TenureCheck`), again when the answers do not come.
  default void checkLeadership(long nonce) {}

  /// Answer: when it was asked, and after it, no segment followed this one.
  ///
  /// @param highWatermark nothing below it can be taken back, nothing above it was acked before the
  ///   question came
  default void leadershipHeld(long token, long highWatermark) {}

  /// Answer: nobody knows; someone else may write the partition.
  default void leadershipUnknown(long token) {}

  /// The segment was rolled before the check was answered. Ask the successor's writer, if it runs
  /// in this process.
  default void leadershipHandedOver(long token) {
    leadershipUnknown(token);
  }

  /// Nothing was committed for so long although something waits, or a roll does: too few followers
  /// ack. Said with every tick. A shell that finds that others can go on without those who are
  /// [WriterCore#idle] answers with [WriterEvent.Resign].
  default void quorumStalled(long sinceNanos) {}

  /// Read in the metadata what became of the proposal, and say so by an event.
  void readRollOutcome();

  /// Give the request to the successor's writer; in the order in which they came.
  void handOver(long token);

  /// The roll that the request waited for was called off: offer it again as an append, in order,
  /// before all that come later.
  default void offerAgain(long token) {
    refused(token, AppendRefusal.OVERLOADED);
  }

  /// The writer is done and the segment is not sealed: someone must seal it at what a recovery
  /// finds.
  void halt(HaltReason reason);

  /// The receiver of the effects that transactions cause. A shell that takes no transactional batch
  /// and inherits none needs none.
  default TransactionEffects transactions() {
    throw new BrokenInvariant("I24 OpenIsKnown", "the writer's shell does not run transactions");
  }

  /// Why a writer is done.
  enum HaltReason {
    FENCED,
    /// Too few followers ack.
    NO_QUORUM,
    STORE_FAILED,
    STOPPED
  }
}
