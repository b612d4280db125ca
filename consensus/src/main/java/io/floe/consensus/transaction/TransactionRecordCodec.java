package io.floe.consensus.transaction;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.nullAs;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pcollections.TreePSet;

/// The bytes of a [TransactionRecord]: u8 version, u8 code, fields. The fields follow the
/// components of each record, so reordering those changes the bytes.
public final class TransactionRecordCodec {
  private static final FormatVersion VERSION = new FormatVersion("transaction state record", 1);
  private static final int TOPIC_BYTES = 20;

  private static final Format<ProducerIdentity> PRODUCER =
      record(
          ProducerIdentity.class,
          I64,
          U16.as(Short.class, Integer::shortValue, Short::toUnsignedInt));
  private static final Format<?> OPTIONAL_PRODUCER =
      nullAs(new ProducerIdentity(-1, (short) -1), PRODUCER);

  /// An i32 count of topics, and for each its id and the list of its partitions' indexes.
  private static final Format<TreePSet<PartitionId>> PARTITIONS =
      Format.of(
          TreePSet.class,
          4,
          TransactionRecordCodec::writePartitions,
          TransactionRecordCodec::readPartitions);

  private static final Format<TransactionEntry> ENTRY =
      record(
          TransactionEntry.class,
          TEXT,
          PRODUCER,
          OPTIONAL_PRODUCER,
          I64,
          coded(TransactionState.class, TransactionRecordCodec::codeOf),
          I32,
          I32,
          I64,
          I64,
          FLAG,
          OPTIONAL_PRODUCER,
          I64,
          PARTITIONS);

  private static final Format<TransactionRecord> RECORD =
      union(TransactionRecord.class)
          .add(1, ENTRY)
          .add(2, TransactionRecord.Expired.class, TEXT)
          .add(3, TransactionRecord.NextProducer.class, I64)
          .build();

  private TransactionRecordCodec() {}

  /// The size if every partition were of another topic, which takes no pass over them.
  static int sizeBytesMax(TransactionRecord record) {
    return 2
        + switch (record) {
          case TransactionEntry entry ->
              ENTRY.bytesMin()
                  + utf8Bytes(entry.transactionalId())
                  + (TOPIC_BYTES + Integer.BYTES) * entry.partitions().size();
          case TransactionRecord.Expired(String id) -> TEXT.bytesMin() + utf8Bytes(id);
          case TransactionRecord.NextProducer _ -> Long.BYTES;
        };
  }

  public static byte[] encode(TransactionRecord record) {
    return RECORD
        .write(new ByteWriter(sizeBytesMax(record)).u8(VERSION.number()), record)
        .toBytes();
  }

  /// Reads a record.
  ///
  /// @throws IllegalArgumentException if the bytes are not a record of this version
  public static TransactionRecord decode(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    try {
      ByteReader in = new ByteReader(bytes);
      int version = in.u8();
      if (version != VERSION.number()) {
        throw new IllegalArgumentException(VERSION.unsupported(version));
      }
      return RECORD.read(in);
    } catch (MalformedBytes e) {
      throw new IllegalArgumentException(
          VERSION.format() + " is damaged or of a newer release: " + e.getMessage(), e);
    }
  }

  private static void writePartitions(ByteWriter out, TreePSet<PartitionId> all) {
    Map<TopicId, Integer> counts = new LinkedHashMap<>();
    all.forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
    out.i32(counts.size());
    Iterator<PartitionId> partitions = all.iterator();
    counts.forEach(
        (topic, count) -> {
          TOPIC_ID.write(out, topic).i32(count);
          for (int i = 0; i < count; i++) {
            out.i32(partitions.next().index());
          }
        });
  }

  private static TreePSet<PartitionId> readPartitions(ByteReader in) {
    TreePSet<PartitionId> partitions = TreePSet.empty();
    for (int topics = in.count(TOPIC_BYTES); topics > 0; topics--) {
      TopicId topic = TOPIC_ID.read(in);
      for (int count = in.count(Integer.BYTES); count > 0; count--) {
        partitions = partitions.plus(new PartitionId(topic, in.i32()));
      }
    }
    return partitions;
  }

  private static int codeOf(TransactionState state) {
    return switch (state) {
      case EMPTY -> 0;
      case ONGOING -> 1;
      case PREPARE_COMMIT -> 2;
      case PREPARE_ABORT -> 3;
      case COMPLETE_COMMIT -> 4;
      case COMPLETE_ABORT -> 5;
    };
  }

  private static int utf8Bytes(String id) {
    return id.getBytes(StandardCharsets.UTF_8).length;
  }
}
