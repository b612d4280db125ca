package io.floe.actors.transaction;

import io.floe.api.transaction.TransactionException;
import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.consensus.transaction.TransactionRequest.Add;
import io.floe.consensus.transaction.TransactionRequest.End;
import io.floe.consensus.transaction.TransactionRequest.Init;
import io.floe.consensus.transaction.TransactionRequest.Resolve;
import io.floe.consensus.transaction.TransactionRequest.Verify;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The messages of [PeerService#TRANSACTIONS], in the encodings of [ByteWriter].
///
/// ```
///   request   version 1 = 1 | kind 1 | coordinator partition 4, unless markers | fields
///   answer    0 | the result;  or 1 | the name of a TransactionError | message
/// ```
///
/// Connection numbers mean nothing on another node, and are not sent.
///
/// Errors: readers throw [MalformedBytes], or the [TransactionException] that an answer holds.
final class PeerMessages {
  private static final FormatVersion VERSION = new FormatVersion("transaction call", 1);

  private static final int MARKERS = 0;
  private static final int INIT = 1;
  private static final int ADD = 2;
  private static final int END = 3;
  private static final int VERIFY = 4;
  private static final int RESOLVE = 5;
  private static final int DESCRIBE = 6;
  private static final int LIST = 7;

  private static final int IDENTITY = 0;
  private static final int INCLUDED = 1;
  private static final int ONGOING = 2;
  private static final int DECIDED = 3;
  private static final int UNKNOWN = 4;

  private static final int PARTITION_BYTES = 20;

  sealed interface Request {}

  record Markers(Marker marker, List<PartitionId> partitions) implements Request {}

  record ToCoordinator(int partition, CoordinatorCall<?> call) implements Request {}

  private PeerMessages() {}

  static ByteBuffer request(Request request) {
    ByteWriter out = new ByteWriter().u8(VERSION.number());
    switch (request) {
      case Markers markers -> {
        put(out.u8(MARKERS), markers.marker());
        put(out, markers.partitions());
      }
      case ToCoordinator(int index, CoordinatorCall.Describe(String id)) ->
          out.u8(DESCRIBE).i32(index).text(id);
      case ToCoordinator(int index, CoordinatorCall.ListAfter(String id)) ->
          out.u8(LIST).i32(index).text(id);
      case ToCoordinator(int index, CoordinatorCall.Decide(TransactionRequest decided)) ->
          put(out, index, decided);
    }
    return ByteBuffer.wrap(out.toBytes());
  }

  private static void put(ByteWriter out, int index, TransactionRequest request) {
    switch (request) {
      case Init(String id, int timeoutMillis, ProducerIdentity current) -> {
        out.u8(INIT).i32(index).text(id).i32(timeoutMillis).flag(current != null);
        if (current != null) {
          put(out, current);
        }
      }
      case Add add -> {
        put(out.u8(ADD).i32(index).text(add.transactionalId()), add.producer());
        put(out, add.partitions());
      }
      case End end -> {
        put(out.u8(END).i32(index).text(end.transactionalId()), end.producer());
        out.flag(end.isCommit()).flag(end.bumpsEpoch());
      }
      case Verify verify -> {
        put(out.u8(VERIFY).i32(index).text(verify.transactionalId()), verify.producer());
        put(out, verify.partition());
        out.flag(verify.addsPartition());
      }
      case Resolve resolve ->
          put(out.u8(RESOLVE).i32(index).i64(resolve.producerId()), resolve.partition());
    }
  }

  static Request readRequest(ByteBuffer bytes) {
    ByteReader in = reader(bytes);
    int version = in.u8();
    if (version != VERSION.number()) {
      throw new MalformedBytes(VERSION.unsupported(version));
    }
    int kind = in.u8();
    if (kind == MARKERS) {
      return new Markers(marker(in), partitions(in));
    }
    return new ToCoordinator(
        in.i32(),
        switch (kind) {
          case DESCRIBE -> new CoordinatorCall.Describe(in.text());
          case LIST -> new CoordinatorCall.ListAfter(in.text());
          default -> new CoordinatorCall.Decide(coreRequest(kind, in));
        });
  }

  private static TransactionRequest coreRequest(int kind, ByteReader in) {
    long connection = TransactionRequest.NO_CONNECTION;
    return switch (kind) {
      case INIT -> new Init(in.text(), in.i32(), in.flag() ? producer(in) : null);
      case ADD -> new Add(in.text(), producer(in), connection, partitions(in));
      case END -> new End(in.text(), producer(in), connection, in.flag(), in.flag());
      case VERIFY -> new Verify(in.text(), producer(in), partition(in), in.flag());
      case RESOLVE -> new Resolve(in.i64(), partition(in));
      default -> throw new MalformedBytes(VERSION.undefined("kind " + kind));
    };
  }

  static ByteBuffer failure(TransactionError error, String message) {
    return ByteBuffer.wrap(new ByteWriter().flag(true).text(error.name()).text(message).toBytes());
  }

  static ByteBuffer answer(TransactionAnswer answer) {
    ByteWriter out = new ByteWriter().flag(false);
    switch (answer) {
      case TransactionAnswer.Refused refused -> {
        return failure(refused.error(), refused.message());
      }
      case TransactionAnswer.Identity identity -> put(out.u8(IDENTITY), identity.producer());
      case TransactionAnswer.Included included -> out.u8(INCLUDED).i32(included.number());
      case TransactionAnswer.Resolved(Resolution.Ongoing ongoing) ->
          out.u8(ONGOING).i32(ongoing.number());
      case TransactionAnswer.Resolved(Resolution.Decided decided) ->
          put(out.u8(DECIDED), decided.marker());
      case TransactionAnswer.Resolved(Resolution.Unknown _) -> out.u8(UNKNOWN);
    }
    return ByteBuffer.wrap(out.toBytes());
  }

  static TransactionAnswer readAnswer(ByteBuffer bytes) {
    ByteReader in = result(bytes);
    int kind = in.u8();
    return switch (kind) {
      case IDENTITY -> new TransactionAnswer.Identity(producer(in));
      case INCLUDED -> new TransactionAnswer.Included(in.i32());
      case ONGOING -> new TransactionAnswer.Resolved(new Resolution.Ongoing(in.i32()));
      case DECIDED -> new TransactionAnswer.Resolved(new Resolution.Decided(marker(in)));
      case UNKNOWN -> new TransactionAnswer.Resolved(new Resolution.Unknown());
      default -> throw new MalformedBytes(VERSION.undefined("answer " + kind));
    };
  }

  static ByteBuffer descriptions(List<TransactionDescription> descriptions) {
    ByteWriter out = new ByteWriter().flag(false).i32(descriptions.size());
    for (TransactionDescription each : descriptions) {
      put(out.text(each.transactionalId()), each.producer());
      out.text(each.state().name()).i32(each.timeoutMillis()).i64(each.startMillis());
      put(out, each.partitions());
    }
    return ByteBuffer.wrap(out.toBytes());
  }

  static List<TransactionDescription> readDescriptions(ByteBuffer bytes) {
    ByteReader in = result(bytes);
    List<TransactionDescription> descriptions = new ArrayList<>();
    for (int count = in.count(1); count > 0; count--) {
      descriptions.add(
          new TransactionDescription(
              in.text(),
              producer(in),
              TransactionState.valueOf(in.text()),
              in.i32(),
              in.i64(),
              partitions(in)));
    }
    return descriptions;
  }

  /// The answer to [Markers].
  static ByteBuffer committed(List<PartitionId> partitions) {
    ByteWriter out = new ByteWriter().flag(false);
    put(out, partitions);
    return ByteBuffer.wrap(out.toBytes());
  }

  static List<PartitionId> readCommitted(ByteBuffer bytes) {
    return partitions(result(bytes));
  }

  private static ByteReader result(ByteBuffer bytes) {
    ByteReader in = reader(bytes);
    if (in.flag()) {
      throw new TransactionException(TransactionError.valueOf(in.text()), in.text());
    }
    return in;
  }

  private static ByteReader reader(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return new ByteReader(copy);
  }

  private static void put(ByteWriter out, ProducerIdentity producer) {
    out.i64(producer.id()).u16(Short.toUnsignedInt(producer.epoch()));
  }

  private static ProducerIdentity producer(ByteReader in) {
    return new ProducerIdentity(in.i64(), (short) in.u16());
  }

  private static void put(ByteWriter out, Marker marker) {
    put(out, marker.producer());
    out.i32(marker.number()).flag(marker.isCommit()).i32(marker.coordinatorEpoch());
  }

  private static Marker marker(ByteReader in) {
    return new Marker(producer(in), in.i32(), in.flag(), in.i32());
  }

  private static void put(ByteWriter out, PartitionId partition) {
    UUID topic = partition.topic().value();
    out.i64(topic.getMostSignificantBits())
        .i64(topic.getLeastSignificantBits())
        .i32(partition.index());
  }

  private static PartitionId partition(ByteReader in) {
    return new PartitionId(new TopicId(new UUID(in.i64(), in.i64())), in.i32());
  }

  private static void put(ByteWriter out, List<PartitionId> partitions) {
    out.i32(partitions.size());
    partitions.forEach(partition -> put(out, partition));
  }

  private static List<PartitionId> partitions(ByteReader in) {
    List<PartitionId> partitions = new ArrayList<>();
    for (int count = in.count(PARTITION_BYTES); count > 0; count--) {
      partitions.add(partition(in));
    }
    return partitions;
  }
}
