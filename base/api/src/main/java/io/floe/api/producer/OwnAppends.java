package io.floe.api.producer;

import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.REST_BUFFER;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.Formats;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Appends the batches of an [OwnProducer] on the leader of their partition, under [CopyRules].
///
/// Thread-safety: any thread; nothing blocks.
public final class OwnAppends {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int THREADS_MAX = 2;
  private static final int QUEUE_MAX = 4_096;
  private static final int PROBLEM_CHARS_MAX = 1_000;

  record Append(PartitionId partition, String transactionalId, ByteBuffer batch) {}

  /// The outcome of an append.
  ///
  /// @param problem empty if the batch is committed, or else why it may not be
  /// @param isRetriable whether the same batch may succeed soon
  record Appended(String problem, boolean isRetriable, long baseOffset) {
    static Appended failed(String problem, boolean isRetriable) {
      return new Appended(
          "failed: " + problem.substring(0, Math.min(problem.length(), PROBLEM_CHARS_MAX)),
          isRetriable,
          -1);
    }
  }

  private static final Format<Appended> APPENDED =
      record(Appended.class, TEXT, Formats.FLAG, Formats.I64);

  static final PeerCall<Append, Appended> APPEND =
      PeerCall.of(
              PeerService.OWN_APPENDS,
              record(Append.class, PARTITION, TEXT, REST_BUFFER),
              APPENDED,
              TIMEOUT)
          .onFailure(cause -> APPENDED.encode(Appended.failed(cause.toString(), true)));

  private OwnAppends() {}

  /// Takes appends from now on. The pool bounds how many batches are decompressed at a time.
  public static void serve(LogService node) {
    Admission admission = new Admission(node.log().clock());
    new Peers(node.peers(), node.jobs().pool("own-appends", THREADS_MAX, QUEUE_MAX))
        .serve(APPEND.asyncHandler((from, request) -> append(node.log(), admission, request)));
  }

  private static CompletableFuture<Appended> append(Log node, Admission admission, Append request) {
    PartitionLog log = node.partition(Caller.NODE, request.partition());
    TopicRecord topic = node.metadata().topic(request.partition().topic());
    if (log == null || topic == null) {
      return CompletableFuture.completedFuture(Appended.failed("its leader has changed", true));
    }
    CompletableFuture<Appended> response = new CompletableFuture<>();
    Admission.Result checked =
        admission.checkCopies(topic, request.batch(), node.metadata().featureLevel());
    if (checked instanceof Admission.Admitted admitted) {
      admitted.appendTo(
          log, request.transactionalId(), result -> response.complete(describe(result)));
    } else {
      response.complete(Appended.failed(((Admission.Refused) checked).message(), false));
    }
    return response;
  }

  private static Appended describe(AppendResult result) {
    if (result instanceof AppendResult.Refused refused) {
      TransactionError error = refused.transactionError();
      return Appended.failed(
          refused.message(),
          error != null
              ? error.isRetriable()
              : refused.reason() == AppendResult.Reason.NOT_WRITER
                  || refused.reason() == AppendResult.Reason.OVERLOADED);
    }
    return result instanceof AppendResult.Unknown unknown
        ? Appended.failed(unknown.message(), true)
        : new Appended("", false, ((AppendResult.Acked) result).baseOffset());
  }
}
