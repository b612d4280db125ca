package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicRecord;
import java.util.Objects;
import java.util.function.Consumer;

/// Checks what clients append and gives it to the log.
///
/// Thread-safety: any thread. Each connection calls it on its own reading thread, so compression
/// delays no other connection's requests and the connection's batches keep their order.
final class AppendHandler {
  private final Caller caller;
  private final int version;
  private final RequestAccess access;
  private final Log log;
  private final Admission admission;

  AppendHandler(Session session, RequestAccess access, Log log, int batchBytesMax) {
    this.caller = session.caller();
    this.version = session.version();
    this.access = access;
    this.log = log;
    this.admission = Admission.of(log, batchBytesMax);
  }

  /// @param answer called once, on this thread or one of the log
  void append(Request.Produce produce, Consumer<Reply> answer) {
    PartitionId id = produce.partition();
    TopicRecord topic = log.metadata().topic(id.topic());
    if (topic == null || topic.partition(id.index()) == null) {
      answer.accept(
          new Reply.AppendRefused(Reply.Refusal.UNKNOWN_PARTITION, "there is no such partition"));
      return;
    }
    FeatureLevel level = produce.transactionalId() == null ? null : log.metadata().featureLevel();

    switch (admission
        .request(access::maySeeSubject)
        .admit(topic, id.index(), produce.batch(), level)) {
      case Admission.Unconfirmed unconfirmed -> answer.accept(reply(produce, unconfirmed.result()));
      case Admission.Refused refused -> {
        PartitionLog partition = log.partition(caller, id);
        if (partition != null) {
          partition.countInvalid();
        }
        admission.report(refused, topic, Limit.NATIVE_BATCH_BYTES, log.refusals(), caller);
        answer.accept(new Reply.AppendRefused(Reply.Refusal.INVALID, refused.message()));
      }
      case Admission.Admitted admitted -> append(produce, admitted, answer);
    }
  }

  private void append(
      Request.Produce produce, Admission.Admitted admitted, Consumer<Reply> answer) {
    PartitionLog partition = log.partition(caller, produce.partition());
    if (partition == null) {
      answer.accept(
          new Reply.AppendRefused(
              Reply.Refusal.NOT_WRITER, "node " + log.nodeId() + " does not serve the partition"));
      return;
    }
    admitted.appendTo(
        partition, produce.transactionalId(), result -> answer.accept(reply(produce, result)));
  }

  private Reply reply(Request.Produce produce, AppendResult result) {
    return switch (result) {
      case AppendResult.Acked acked ->
          new Reply.Appended(
              acked.baseOffset(),
              acked.logStartOffset(),
              acked.isDuplicate(),
              version >= Wire.LOG_APPEND_TIME_SINCE
                  ? acked.logAppendTime()
                  : AppendResult.Acked.NO_TIME);
      case AppendResult.Unknown unknown -> new Reply.AppendUnknown(unknown.message());
      case AppendResult.Refused refused
          when refused.transactionError() != null && version >= Wire.TRANSACTIONS_SINCE ->
          new Reply.TransactionRefused(
              Objects.requireNonNull(refused.transactionError()), refused.message());
      case AppendResult.Refused refused
          when refused.conflict() != null && version >= Wire.KEYS_SINCE ->
          new Reply.Conflict(Objects.requireNonNull(refused.conflict()));
      case AppendResult.Refused refused -> {
        Reply.Refusal reason =
            switch (refused.reason()) {
              case OUT_OF_ORDER_SEQUENCE -> Reply.Refusal.OUT_OF_ORDER_SEQUENCE;
              case PRODUCER_FENCED -> Reply.Refusal.PRODUCER_FENCED;
              case NOT_WRITER -> Reply.Refusal.NOT_WRITER;
              case UNKNOWN_PARTITION -> Reply.Refusal.UNKNOWN_PARTITION;
              case OVERLOADED -> Reply.Refusal.OVERLOADED;
              case NO_SPACE -> Reply.Refusal.NO_SPACE;
              case STORE_FAILED -> Reply.Refusal.STORE_FAILED;
              case NOT_VERIFIED, MIRRORED, VERSION_CONFLICT -> Reply.Refusal.INVALID;
              case NOT_AUTHORIZED -> null;
            };
        yield reason == null
            ? access.denied(produce, refused.message())
            : new Reply.AppendRefused(reason, refused.message());
      }
    };
  }
}
