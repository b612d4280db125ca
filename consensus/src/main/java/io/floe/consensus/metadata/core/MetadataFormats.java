package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataVersion.V1;
import static io.floe.consensus.metadata.core.MetadataVersion.V2;
import static io.floe.consensus.metadata.core.MetadataVersion.V7;
import static io.floe.model.bytes.Formats.BYTES;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.NODE;
import static io.floe.model.metadata.IdFormats.PROCESS;
import static io.floe.model.metadata.IdFormats.REPLICA;
import static io.floe.model.metadata.IdFormats.SEGMENT;
import static io.floe.model.metadata.IdFormats.STORE;
import static io.floe.model.metadata.IdFormats.WRITER;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The formats of nodes, topics and segments, which commands and snapshots share.
final class MetadataFormats {
  static final Format<FeatureLevel> LEVEL =
      U16.as(FeatureLevel.class, MetadataFormats::supportedLevel, FeatureLevel::number);

  static final Format<Refusal> REFUSAL =
      record(Refusal.class, coded(Refusal.Reason.class, MetadataFormats::codeOf), TEXT);

  static final Format<NodeRecord> NODE_RECORD =
      record(
          NodeRecord.class,
          NODE,
          STORE,
          PROCESS,
          TEXT,
          U16,
          nullable(TEXT),
          V2.added(TEXT, ""),
          V2.added(U16, 0),
          V2.added(FLAG, false),
          V7.added(list(U8, record(KafkaEndpoint.class, TEXT, TEXT, U16)), List.of()));

  static final Format<List<NodeId>> NODES = list(U16, NODE);
  static final Format<List<ReplicaId>> REPLICAS = list(U16, REPLICA);
  static final Format<ReplicaAssignment> ASSIGNMENT =
      record(ReplicaAssignment.class, NODES, nullable(NODES));

  static final Format<PSortedMap<String, String>> CONFIGS = persistentMap(TEXT, TEXT);
  static final Format<List<ConfigChange>> CONFIG_CHANGES =
      list(I32, record(ConfigChange.class, TEXT, nullable(TEXT)));
  static final Format<BrokerSettings> BROKER_SETTINGS =
      record(
          BrokerSettings.class,
          CONFIGS,
          persistentMap(NODE, CONFIGS),
          CONFIGS,
          persistentMap(NODE, CONFIGS));

  static final Format<StoredProducers> PRODUCERS =
      BYTES.as(StoredProducers.class, StoredProducers::of, StoredProducers::bytes);
  static final Format<ForcedGap> GAP = record(ForcedGap.class, SEGMENT, I64, I64, TEXT);

  static final Format<RecordAges> AGES = record(RecordAges.class, I64, I64);
  static final Format<CompactionState.Pass> PASS =
      record(CompactionState.Pass.class, I64, I64, I64, I64);
  private static final Format<PendingRewrite> REWRITE =
      record(PendingRewrite.class, SEGMENT, SEGMENT, SEGMENT, WRITER, REPLICAS);
  static final Format<CompactionState> COMPACTION =
      record(
          CompactionState.class,
          I64,
          I64,
          I64,
          list(U8, record(CompactionState.Mark.class, I64, I64)),
          nullable(REWRITE),
          nullable(PASS));

  /// Without the object, which [TieringCodec] adds.
  ///
  /// ```
  ///   i64 id, i32 epoch, i64 base offset, writer, replicas, u16 ack quorum, u8 state:
  ///   0 open
  ///   1 sealing, i64 attempt, i32 sealer
  ///   2 sealed, i64 end offset, i64 digest, replicas, u8 isDamaged
  ///   3 as 2, then the ages of a rewritten segment; since version 9
  ///   4, 5 as 2, 3 with i32 revision after isDamaged; since version 9
  /// ```
  static final Format<SegmentRecord> SEGMENT_RECORD =
      Format.of(
          SegmentRecord.class, 37, MetadataFormats::writeSegment, MetadataFormats::readSegment);

  private MetadataFormats() {}

  /// The lowest version that can hold a node.
  static MetadataVersion versionOf(NodeRecord node) {
    if (!node.namedListeners().isEmpty()) {
      return V7;
    }
    return node.dataHost().isEmpty() && !node.isDraining() ? V1 : V2;
  }

  /// An i32 count, and then each key with its value.
  static <K extends Comparable<? super K>, V> Format<SortedMap<K, V>> sortedMap(
      Format<K> keys, Format<V> values) {
    return Format.of(
        SortedMap.class,
        4,
        (out, map) -> {
          out.i32(map.size());
          map.forEach((key, value) -> values.write(keys.write(out, key), value));
        },
        in -> {
          SortedMap<K, V> map = new TreeMap<>();
          for (int left = in.count(keys.bytesMin() + values.bytesMin()); left > 0; left--) {
            map.put(keys.read(in), values.read(in));
          }
          return map;
        });
  }

  /// As [#sortedMap], for a component that is a `PSortedMap`.
  static <K extends Comparable<? super K>, V> Format<PSortedMap<K, V>> persistentMap(
      Format<K> keys, Format<V> values) {
    return sortedMap(keys, values).as(PSortedMap.class, map -> TreePMap.from(map), map -> map);
  }

  /// An i32 count, and then the elements in their order.
  static <E extends Comparable<? super E>> Format<PSortedSet<E>> sortedSet(Format<E> element) {
    return list(I32, element).as(PSortedSet.class, all -> TreePSet.from(all), List::copyOf);
  }

  private static FeatureLevel supportedLevel(int number) {
    if (number > FeatureLevel.HIGHEST.number()) {
      throw UnsupportedLevel.ofLevel(number);
    }
    return FeatureLevel.of(number);
  }

  /// Written out, so that a reordered enum does not change what is stored.
  static int codeOf(Refusal.Reason reason) {
    return switch (reason) {
      case INVALID_NAME -> 1;
      case INVALID_PARTITIONS -> 2;
      case INVALID_REPLICATION_FACTOR -> 3;
      case INVALID_CONFIG -> 4;
      case TOPIC_EXISTS -> 5;
      case UNKNOWN_TOPIC -> 6;
      case UNKNOWN_SEGMENT -> 7;
      case UNKNOWN_NODE -> 8;
      case CONFLICT -> 9;
      case LIMIT_REACHED -> 10;
      case NOT_STORED -> 11;
      case INVALID_ASSIGNMENT -> 12;
      case UNKNOWN_USER -> 13;
      case USER_EXISTS -> 14;
    };
  }

  private static void writeSegment(ByteWriter out, SegmentRecord segment) {
    out.i64(segment.id().value()).i32(segment.epoch()).i64(segment.baseOffset());
    WRITER.write(out, segment.writer());
    REPLICAS.write(out, segment.replicas()).u16(segment.ackQuorum());
    switch (segment.state()) {
      case SegmentState.Open _ -> out.u8(0);
      case SegmentState.Sealing sealing ->
          out.u8(1).i64(sealing.attempt()).i32(sealing.sealer().value());
      case SegmentState.Sealed sealed -> {
        RecordAges ages = segment.rewritten();
        boolean isRevised = sealed.revision() != 0;
        writeSealed(out.u8((ages == null ? 2 : 3) + (isRevised ? 2 : 0)), sealed);
        if (isRevised) {
          out.i32(sealed.revision());
        }
        if (ages != null) {
          AGES.write(out, ages);
        }
      }
    }
  }

  private static SegmentRecord readSegment(ByteReader in) {
    SegmentId id = new SegmentId(in.i64());
    int epoch = in.i32();
    long baseOffset = in.i64();
    WriterId writer = WRITER.read(in);
    List<ReplicaId> replicas = REPLICAS.read(in);
    int ackQuorum = in.u16();
    int code = in.u8();
    SegmentState state =
        switch (code) {
          case 0 -> new SegmentState.Open();
          case 1 -> new SegmentState.Sealing(in.i64(), NODE.read(in));
          case 2, 3, 4, 5 -> readSealed(in, code >= 4);
          default -> throw new MalformedBytes("unknown state " + code + " of a segment");
        };
    RecordAges ages = code == 3 || code == 5 ? AGES.read(in) : null;
    return new SegmentRecord(id, epoch, baseOffset, writer, replicas, ackQuorum, state, ages);
  }

  private static void writeSealed(ByteWriter out, SegmentState.Sealed sealed) {
    out.i64(sealed.endOffset()).i64(sealed.digest());
    REPLICAS.write(out, sealed.replicas()).flag(sealed.damaged());
  }

  private static SegmentState.Sealed readSealed(ByteReader in, boolean isRevised) {
    return new SegmentState.Sealed(
        in.i64(), in.i64(), REPLICAS.read(in), in.flag(), isRevised ? in.i32() : 0);
  }
}
