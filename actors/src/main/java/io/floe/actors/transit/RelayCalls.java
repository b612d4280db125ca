package io.floe.actors.transit;

import static io.floe.model.bytes.Formats.BYTES;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.VAR;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.bytes.MessageFormats.named;

import io.floe.api.log.AppendResult;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.RelayCore;
import io.floe.consensus.transit.Route;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.keys.VersionConflict;
import io.floe.model.metadata.IdFormats;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The calls from a relay to a writer. See [RelayCore].
final class RelayCalls {
  private static final FormatVersion VERSION = new FormatVersion("relay call", 1);

  /// For a slow link. The calls to a node that has failed end with its session.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// How long a writer holds a poll that has no results.
  static final Duration POLL_WAIT = Duration.ofSeconds(1);

  /// What a call carries of a batch.
  sealed interface Content {}

  /// @param route why it did not take the store
  record Whole(Route route, ByteBuffer batch) implements Content {}

  /// @param block an index into the call's blocks
  /// @param stub as in [Stubs]
  record Stub(int block, ByteBuffer stub) implements Content {}

  /// A batch that the writer must refuse, in order with its producer's others.
  ///
  /// @param isCounted whether the relay's listener has refused and counted it already
  record Absent(BatchInfo info, boolean isCounted) implements Content {}

  record Batch(
      long ticket,
      long connection,
      PartitionId partition,
      @Nullable TransactionalWrite write,
      Content content) {}

  record Send(long session, long call, List<BlockRef> blocks, List<Batch> batches) {}

  private static final Format<ByteBuffer> BUFFER =
      BYTES.as(ByteBuffer.class, ByteBuffer::wrap, MessageFormats::bytesOf);

  private static final Format<BatchInfo> INFO =
      record(
          BatchInfo.class,
          I32,
          I32,
          I64,
          I64,
          U16.as(Short.class, Integer::shortValue, Short::toUnsignedInt),
          I32,
          named(BatchKind.class),
          I32);

  private static final Format<Batch> BATCH =
      record(
          Batch.class,
          VAR,
          I64,
          IdFormats.PARTITION,
          nullable(record(TransactionalWrite.class, TEXT, FLAG)),
          union(Content.class)
              .add(1, Whole.class, named(Route.class), BUFFER)
              .add(2, Stub.class, VAR_INT, BUFFER)
              .add(3, Absent.class, INFO, FLAG)
              .build());

  private static final Format<BlockRef> BLOCK =
      record(BlockRef.class, IdFormats.NODE, I64, I64, I64, I32, I32, I32);

  /// Only Kafka's producers use a relay, and they get a conflict as text.
  private static final Format<@Nullable VersionConflict> NO_CONFLICT =
      Format.<@Nullable VersionConflict>of(VersionConflict.class, 0, (_, _) -> {}, _ -> null);

  private static final Format<AppendResult> RESULT =
      union(AppendResult.class)
          .add(1, AppendResult.Acked.class, I64, I64, FLAG, I64)
          .add(
              2,
              AppendResult.Refused.class,
              named(AppendResult.Reason.class),
              TEXT,
              nullable(named(TransactionError.class)),
              NO_CONFLICT)
          .add(3, AppendResult.Unknown.class, TEXT)
          .build();

  private static final Format<RelayCore.Result<AppendResult>> TICKET_RESULT =
      Format.of(
          RelayCore.Result.class,
          2,
          (out, each) -> RESULT.write(out.var(each.ticket()), each.result()),
          in -> new RelayCore.Result<>(in.var(), RESULT.read(in)));

  static final PeerCall<Send, RelayCore.Receipt> SEND =
      PeerCall.of(
              PeerService.RELAY,
              1,
              record(Send.class, I64, VAR, list(VAR_INT, BLOCK), list(VAR_INT, BATCH)),
              named(RelayCore.Receipt.class),
              TIMEOUT)
          .versioned(VERSION);

  /// The request is the relay's session.
  static final PeerCall<Long, List<RelayCore.Result<AppendResult>>> POLL =
      PeerCall.of(PeerService.RELAY, 2, I64, list(VAR_INT, TICKET_RESULT), TIMEOUT)
          .versioned(VERSION);

  private RelayCalls() {}
}
