package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/// The bytes of a [TransactionRecord], big-endian, with sizes in bytes.
///
/// ```
///   record         version 1 = 1 | kind 1 | body
///   1 entry        id | producer | previous | retired id 8 | state 1 | number 4 | timeout 4
///                  | start 8 | updated 8 | timed out 1 | marker producer | metadata version 8
///                  | topics 4 | for each: topic id 16 | partitions 4 | for each: index 4
///   2 expired      id
///   3 next         sequence 8
///   id             length 2 | UTF-8
///   a producer     id 8 | epoch 2; both are -1 for none
///   state          0 Empty, 1 Ongoing, 2 PrepareCommit, 3 PrepareAbort, 4 CompleteCommit,
///                  5 CompleteAbort
/// ```
public final class TransactionRecordCodec {
  private static final FormatVersion VERSION = new FormatVersion("transaction state record", 1);
  private static final byte ENTRY = 1;
  private static final byte EXPIRED = 2;
  private static final byte NEXT_PRODUCER = 3;
  private static final int ENTRY_FIXED_BYTES = 76;
  private static final int TOPIC_BYTES = 20;
  private static final ProducerIdentity NO_PRODUCER = new ProducerIdentity(-1, (short) -1);
  private static final List<TransactionState> STATES =
      List.of(
          TransactionState.EMPTY,
          TransactionState.ONGOING,
          TransactionState.PREPARE_COMMIT,
          TransactionState.PREPARE_ABORT,
          TransactionState.COMPLETE_COMMIT,
          TransactionState.COMPLETE_ABORT);

  private TransactionRecordCodec() {}

  /// The size if every partition were of another topic, which takes no pass over them.
  static int sizeBytesMax(TransactionRecord record) {
    return 2
        + switch (record) {
          case TransactionEntry entry ->
              idBytes(entry.transactionalId())
                  + ENTRY_FIXED_BYTES
                  + (TOPIC_BYTES + Integer.BYTES) * entry.partitions().size();
          case TransactionRecord.Expired(String id) -> idBytes(id);
          case TransactionRecord.NextProducer _ -> Long.BYTES;
        };
  }

  public static byte[] encode(TransactionRecord record) {
    ByteBuffer out = ByteBuffer.allocate(sizeBytesMax(record)).put((byte) VERSION.number());
    switch (record) {
      case TransactionEntry entry -> putEntry(out.put(ENTRY), entry);
      case TransactionRecord.Expired(String id) -> putId(out.put(EXPIRED), id);
      case TransactionRecord.NextProducer(long sequence) ->
          out.put(NEXT_PRODUCER).putLong(sequence);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /// Reads a record.
  ///
  /// @throws IllegalArgumentException if the bytes are not a record of this version
  public static TransactionRecord decode(ByteBuffer in) {
    try {
      int version = Byte.toUnsignedInt(in.get());
      if (version != VERSION.number()) {
        throw new IllegalArgumentException(VERSION.unsupported(version));
      }
      byte kind = in.get();
      return switch (kind) {
        case ENTRY -> entry(in);
        case EXPIRED -> new TransactionRecord.Expired(id(in));
        case NEXT_PRODUCER -> new TransactionRecord.NextProducer(in.getLong());
        default -> throw new IllegalArgumentException(VERSION.undefined("kind " + kind));
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(VERSION.format() + " is truncated", e);
    }
  }

  private static void putEntry(ByteBuffer out, TransactionEntry entry) {
    putId(out, entry.transactionalId());
    putProducer(out, entry.producer());
    putProducer(out, entry.previous());
    out.putLong(entry.retiredId()).put((byte) STATES.indexOf(entry.state()));
    out.putInt(entry.number()).putInt(entry.timeoutMillis());
    out.putLong(entry.startMillis()).putLong(entry.updatedMillis());
    out.put((byte) (entry.isTimedOut() ? 1 : 0));
    putProducer(out, entry.markerProducer());
    Map<TopicId, Integer> counts = countsByTopic(entry);
    out.putLong(entry.metadataVersion()).putInt(counts.size());
    Iterator<PartitionId> partitions = entry.partitions().iterator();
    counts.forEach(
        (topic, count) -> {
          out.putLong(topic.value().getMostSignificantBits());
          out.putLong(topic.value().getLeastSignificantBits()).putInt(count);
          for (int i = 0; i < count; i++) {
            out.putInt(partitions.next().index());
          }
        });
  }

  private static TransactionEntry entry(ByteBuffer in) {
    return new TransactionEntry(
        id(in),
        producer(in),
        optionalProducer(in),
        in.getLong(),
        state(in.get()),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        in.get() != 0,
        optionalProducer(in),
        in.getLong(),
        partitions(in));
  }

  private static TreePSet<PartitionId> partitions(ByteBuffer in) {
    TreePSet<PartitionId> partitions = TreePSet.empty();
    for (int topics = in.getInt(); topics > 0; topics--) {
      TopicId topic = new TopicId(new UUID(in.getLong(), in.getLong()));
      for (int count = in.getInt(); count > 0; count--) {
        partitions = partitions.plus(new PartitionId(topic, in.getInt()));
      }
    }
    return partitions;
  }

  private static Map<TopicId, Integer> countsByTopic(TransactionEntry entry) {
    Map<TopicId, Integer> counts = new LinkedHashMap<>();
    entry.partitions().forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
    return counts;
  }

  private static TransactionState state(byte code) {
    if (code < 0 || code >= STATES.size()) {
      throw new IllegalArgumentException(VERSION.undefined("state " + code));
    }
    return STATES.get(code);
  }

  private static void putProducer(ByteBuffer out, @Nullable ProducerIdentity producer) {
    ProducerIdentity written = producer == null ? NO_PRODUCER : producer;
    out.putLong(written.id()).putShort(written.epoch());
  }

  private static ProducerIdentity producer(ByteBuffer in) {
    return new ProducerIdentity(in.getLong(), in.getShort());
  }

  private static @Nullable ProducerIdentity optionalProducer(ByteBuffer in) {
    ProducerIdentity producer = producer(in);
    return producer.equals(NO_PRODUCER) ? null : producer;
  }

  private static int idBytes(String id) {
    return Short.BYTES + id.getBytes(StandardCharsets.UTF_8).length;
  }

  private static void putId(ByteBuffer out, String id) {
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    out.putShort((short) bytes.length).put(bytes);
  }

  private static String id(ByteBuffer in) {
    byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
