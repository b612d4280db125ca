package io.floe.actors.transaction;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.bytes.MessageFormats.named;
import static io.floe.model.bytes.MessageFormats.omitted;
import static io.floe.model.bytes.MessageFormats.tagged;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.actors.transaction.CoordinatorCall.Decide;
import io.floe.actors.transaction.CoordinatorCall.Describe;
import io.floe.actors.transaction.CoordinatorCall.ListAfter;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.transaction.TransactionException;
import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionAnswer.Refused;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.consensus.transaction.TransactionRequest.Add;
import io.floe.consensus.transaction.TransactionRequest.End;
import io.floe.consensus.transaction.TransactionRequest.Init;
import io.floe.consensus.transaction.TransactionRequest.Resolve;
import io.floe.consensus.transaction.TransactionRequest.Verify;
import io.floe.model.PartitionId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.time.Duration;
import java.util.List;

/// The calls of [PeerService#TRANSACTIONS]. A response is a flag, and then the result or a refusal.
/// Reading a refusal throws it as a [TransactionException].
final class PeerMessages {
  /// An append waits for as long as too few replicas answer. A caller does not.
  static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration MARKERS_TIMEOUT = Duration.ofSeconds(4);
  private static final FormatVersion VERSION = new FormatVersion("transaction call", 1);

  record Markers(Marker marker, List<PartitionId> partitions) {}

  record ToCoordinator(int partition, CoordinatorCall<?> call) {}

  private static final Format<ProducerIdentity> PRODUCER =
      Format.of(
          ProducerIdentity.class,
          10,
          (out, producer) -> out.i64(producer.id()).u16(Short.toUnsignedInt(producer.epoch())),
          in -> new ProducerIdentity(in.i64(), (short) in.u16()));
  private static final Format<Marker> MARKER = record(Marker.class, PRODUCER, I32, FLAG, I32);
  private static final Format<List<PartitionId>> PARTITIONS = list(I32, PARTITION);

  /// Connection numbers mean nothing on another node.
  private static final Format<Long> CONNECTION =
      omitted(Long.class, TransactionRequest.NO_CONNECTION);

  private static final Format<Refused> REFUSED =
      record(Refused.class, named(TransactionError.class), TEXT);
  private static final Format<?> IDENTITY =
      tagged(0, record(TransactionAnswer.Identity.class, PRODUCER));
  private static final Format<?> INCLUDED =
      tagged(1, record(TransactionAnswer.Included.class, I32));
  private static final Format<?> RESOLVED =
      record(
          TransactionAnswer.Resolved.class,
          union(Resolution.class)
              .add(2, Resolution.Ongoing.class, I32)
              .add(3, Resolution.Decided.class, MARKER)
              .add(4, Resolution.Unknown.class)
              .build());
  private static final Format<?> DESCRIPTIONS =
      list(
          I32,
          record(
              TransactionDescription.class,
              TEXT,
              PRODUCER,
              named(TransactionState.class),
              I32,
              I64,
              PARTITIONS));

  /// Its result is the partitions that have committed the marker.
  static final PeerCall<Markers, List<PartitionId>> MARKERS =
      call(0, record(Markers.class, MARKER, PARTITIONS), PARTITIONS, MARKERS_TIMEOUT);

  private static final PeerCall<ToCoordinator, Object> INIT =
      decide(1, record(Init.class, TEXT, I32, nullable(PRODUCER)), IDENTITY);
  private static final PeerCall<ToCoordinator, Object> ADD =
      decide(2, record(Add.class, TEXT, PRODUCER, CONNECTION, PARTITIONS), INCLUDED);
  private static final PeerCall<ToCoordinator, Object> END =
      decide(3, record(End.class, TEXT, PRODUCER, CONNECTION, FLAG, FLAG), IDENTITY);
  private static final PeerCall<ToCoordinator, Object> VERIFY =
      decide(4, record(Verify.class, TEXT, PRODUCER, PARTITION, FLAG), INCLUDED);
  private static final PeerCall<ToCoordinator, Object> RESOLVE =
      decide(5, record(Resolve.class, I64, PARTITION), RESOLVED);
  private static final PeerCall<ToCoordinator, Object> DESCRIBE =
      toCoordinator(6, record(Describe.class, TEXT), DESCRIPTIONS);
  private static final PeerCall<ToCoordinator, Object> LIST =
      toCoordinator(7, record(ListAfter.class, TEXT), DESCRIPTIONS);

  static final List<PeerCall<ToCoordinator, Object>> TO_COORDINATOR =
      List.of(INIT, ADD, END, VERIFY, RESOLVE, DESCRIBE, LIST);

  private PeerMessages() {}

  /// The call that carries a request to another node.
  @SuppressWarnings("unchecked") // Each has the format of its request's result.
  static <T> PeerCall<ToCoordinator, T> carrying(CoordinatorCall<T> request) {
    PeerCall<ToCoordinator, ?> call =
        switch (request) {
          case Decide(Init _) -> INIT;
          case Decide(Add _) -> ADD;
          case Decide(End _) -> END;
          case Decide(Verify _) -> VERIFY;
          case Decide(Resolve _) -> RESOLVE;
          case Describe _ -> DESCRIBE;
          case ListAfter _ -> LIST;
        };
    return (PeerCall<ToCoordinator, T>) call;
  }

  private static PeerCall<ToCoordinator, Object> decide(
      int kind, Format<? extends TransactionRequest> request, Format<?> answer) {
    return toCoordinator(kind, record(Decide.class, request), answer);
  }

  @SuppressWarnings("unchecked") // See carrying.
  private static PeerCall<ToCoordinator, Object> toCoordinator(
      int kind, Format<? extends CoordinatorCall<?>> call, Format<?> result) {
    Format<ToCoordinator> request = record(ToCoordinator.class, I32, call);
    return call(kind, request, (Format<Object>) result, COORDINATOR_TIMEOUT);
  }

  private static <Q, R> PeerCall<Q, R> call(
      int kind, Format<Q> request, Format<R> result, Duration timeout) {
    Format<R> response =
        Format.of(
            Object.class, 1, (out, value) -> write(out, result, value), in -> read(in, result));
    return PeerCall.of(PeerService.TRANSACTIONS, kind, request, response, timeout)
        .versioned(VERSION)
        .onFailure(PeerMessages::failure);
  }

  private static <R> void write(ByteWriter out, Format<R> result, R value) {
    if (value instanceof Refused refused) {
      REFUSED.write(out.flag(true), refused);
    } else {
      result.write(out.flag(false), value);
    }
  }

  private static <R> R read(ByteReader in, Format<R> result) {
    if (in.flag()) {
      Refused refused = REFUSED.read(in);
      throw new TransactionException(refused.error(), refused.message());
    }
    return result.read(in);
  }

  private static byte[] failure(Throwable cause) {
    TransactionException refusal = CoordinatorRouter.refusal(cause);
    Refused refused = new Refused(refusal.error(), String.valueOf(refusal.getMessage()));
    return REFUSED.write(new ByteWriter().flag(true), refused).toBytes();
  }
}
