package io.floe.actors.partition;

import io.floe.api.limits.Limit;
import io.floe.api.log.AppendResult;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.MirrorGate;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.model.PartitionId;

/// The core's refusals in the words of the log's users.
final class Refusals {
  private Refusals() {}

  static AppendResult.Refused of(
      PartitionId partition, PartitionCommand.Append append, AppendRefusal reason) {
    return switch (reason) {
      case OUT_OF_ORDER_SEQUENCE ->
          refused(
              AppendResult.Reason.OUT_OF_ORDER_SEQUENCE,
              partition,
              "sequence "
                  + append.info().baseSequence()
                  + " of producer "
                  + append.info().producerId()
                  + " does not follow its last one");
      case UNKNOWN_PRODUCER ->
          refused(
              AppendResult.Reason.OVERLOADED,
              partition,
              "producer "
                  + append.info().producerId()
                  + " is not known here and begins at sequence "
                  + append.info().baseSequence()
                  + "; it is taken when it sends its oldest batch again");
      case PRODUCER_FENCED ->
          refused(
              AppendResult.Reason.PRODUCER_FENCED,
              partition,
              "epoch "
                  + append.info().producerEpoch()
                  + " of producer "
                  + append.info().producerId()
                  + " is older than its newest one");
      case NOT_WRITER ->
          refused(AppendResult.Reason.NOT_WRITER, partition, "this node does not write it now");
      case UNKNOWN_PARTITION ->
          refused(AppendResult.Reason.UNKNOWN_PARTITION, partition, "it was deleted");
      case OVERLOADED ->
          refused(AppendResult.Reason.OVERLOADED, partition, "too many appends are in flight");
      case VERSION_UNSETTLED ->
          refused(
              AppendResult.Reason.OVERLOADED,
              partition,
              "the last version of a key is not settled yet");
      case NO_SPACE ->
          append.isOverload()
              ? refused(AppendResult.Reason.OVERLOADED, partition, "too many appends are in flight")
              : refused(
                  AppendResult.Reason.NO_SPACE, partition, "the disk is full; nothing was written");
      case STORE_FAILED ->
          refused(
              AppendResult.Reason.STORE_FAILED,
              partition,
              "the store failed and takes nothing until the node is restarted");
    };
  }

  /// The result of an append that a [MirrorGate] did not admit.
  static AppendResult of(PartitionState served, MirrorGate.Verdict verdict) {
    return switch (verdict) {
      case REFUSE_CLIENT ->
          new AppendResult.Refused(
              AppendResult.Reason.MIRRORED,
              "the topic is a copy that a mirror keeps, and cannot take writes until 'floe mirror promote'");
      case REFUSE_COPY ->
          refused(
              AppendResult.Reason.OUT_OF_ORDER_SEQUENCE,
              served.id(),
              "it does not end where the mirror's batch begins, or was promoted");
      case SKIP_MARKER ->
          new AppendResult.Acked(WriterEffects.FORGOTTEN_OFFSET, served.logStartOffset(), true);
      case ADMIT -> throw new IllegalArgumentException("the append was admitted");
    };
  }

  /// The writer has no room for the batch.
  static AppendResult.Refused full(PartitionId partition, boolean isRolling) {
    return refused(
        AppendResult.Reason.OVERLOADED,
        partition,
        isRolling
            ? "too many appends wait for the next segment" + Limit.ROLL_QUEUE.mention()
            : "too many appends are in flight" + Limit.APPENDS_IN_FLIGHT.mention());
  }

  /// The open segment cannot be rolled, and is too large to go on.
  static AppendResult.Refused overfull(PartitionId partition, long sizeBytes) {
    return refused(
        AppendResult.Reason.OVERLOADED,
        partition,
        "its segment has "
            + sizeBytes
            + " bytes and cannot be sealed while the metadata does not answer or too few nodes are"
            + " up; nothing was written");
  }

  /// The open segment was opened with `floe.durability=written`, and cannot be rolled now.
  static AppendResult.Refused syncedLater(PartitionId partition) {
    return refused(
        AppendResult.Reason.OVERLOADED,
        partition,
        "its open segment has floe.durability=written and takes no transactions and no records for a table");
  }

  private static AppendResult.Refused refused(
      AppendResult.Reason reason, PartitionId partition, String what) {
    return new AppendResult.Refused(reason, "partition " + partition + ": " + what);
  }
}
