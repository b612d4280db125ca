package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataEvent.BrokerSettingsChanged;
import io.floe.consensus.metadata.core.MetadataEvent.ClusterFounded;
import io.floe.consensus.metadata.core.MetadataEvent.CompactionEvent;
import io.floe.consensus.metadata.core.MetadataEvent.FeatureLevelRaised;
import io.floe.consensus.metadata.core.MetadataEvent.GroupConfigsAltered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeDrainingSet;
import io.floe.consensus.metadata.core.MetadataEvent.NodeRegistered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeUnregistered;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsCreated;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsTrimmed;
import io.floe.consensus.metadata.core.MetadataEvent.ProducerIdsAllocated;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicaReplaced;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicasAssigned;
import io.floe.consensus.metadata.core.MetadataEvent.SealBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SealRefused;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
import io.floe.consensus.metadata.core.MetadataEvent.SecurityEvent;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentForceSealed;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentSealingBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentSealsBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentsGivenUp;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentsSealedAndOpened;
import io.floe.consensus.metadata.core.MetadataEvent.TopicConfigsAltered;
import io.floe.consensus.metadata.core.MetadataEvent.TopicCreated;
import io.floe.consensus.metadata.core.MetadataEvent.TopicDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.TrimRefused;
import io.floe.consensus.metadata.core.MetadataEvent.Trimmed;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The stored form of metadata events. [MetadataSnapshot] is that of whole states, with the same
/// pieces.
///
/// ```
///   0         1      2
///   +---------+------+----------------------------------------------
///   | version | type | fields of the type
///   | 1 – 13  |      |
///   +---------+------+----------------------------------------------
///
///   type  event                   fields
///   1     ClusterFounded          text cluster id
///   2     NodeRegistered          node
///   3     TopicCreated            uuid, text name, u16 replication factor, configs, segments
///   4     TopicDeleted            uuid
///   5     PartitionsCreated       uuid, i32 first partition, segments
///   6     TopicConfigsAltered     uuid, i32 n, n × {text name, u8 isSet, text value if set}
///   7     SegmentsSealedAndOpened i32 n, n × {partition, i64 segment, sealed, segment record},
///                                 i32 m, m × {partition, i64 segment, u8 reason, text message}
///   8     SegmentSealingBegun     partition, i64 segment, i64 attempt, i32 sealer
///   9     ProducerIdsAllocated    i32 node, i64 first id, i32 count
///   10    NodeUnregistered        i32 node
///   since version 2:
///   11    SegmentSealsBegun       i32 sealer, i32 n, n × {partition, i64 segment, i64 attempt},
///                                 i32 m, m × {partition, i64 segment, u8 reason, text message}
///   12    ReplicaReplaced         partition, i64 segment, u8 isSet, replica removed if so,
///                                 u8 isSet, replica added if so
///   13    SegmentForceSealed      partition, i64 segment, sealed, segment record, gap
///   14    NodeDrainingSet         i32 node, u8 isDraining
///   since version 3:
///   15    PartitionsTrimmed       i32 n, n × {partition, i64 log start, i64 first segment, producers},
///                                 i32 m, m × {partition, u8 reason, text message}
///   since version 4:
///   16    GroupConfigsAltered     text group, then as 6
///   since version 5:
///   17    SegmentsGivenUp         partition, i64 first segment, gap
///   since version 6:
///   18    TopicConfigsAltered     as 6, u16 replication factor
///   since version 7, which is feature level 2:
///   20    FeatureLevelRaised      u16 level
///   23    ReplicasAssigned        see [AssignmentCodec]
///   since version 8, which is feature level 3:
///   26–30 users, ACLs and quotas  see [SecurityCodec]
///   since version 9, which is feature level 5:
///   31–34 compaction              see [CompactionCodec]
///   since version 10, which is feature level 6:
///   35    BrokerSettingsChanged   see [BrokerSettingsCodec]
///   since version 11, which is feature level 7:
///   36–40 tiered storage          see [TieringCodec]
///   since version 12, which is feature level 9:
///   41    SchemaEvent             see [SchemaCodec]
///   since version 13, which is feature level 10:
///   42    MirrorEvent             see [MirrorCodec]
///
///   text       u16 length, UTF-8          uuid      i64 high, i64 low
///   partition  uuid, i32 index            replica   i32 node, i64 store incarnation
///   replicas   u16 n, n × replica         configs   i32 n, n × {text name, text value}
///   node       i32 id, i64 store, i64 process, text host, u16 port, u8 hasRack, text rack if so;
///              since version 2: text data host, u16 data port, u8 isDraining
///              since version 7: u8 n, n × {text listener name, text host, u16 port}
///   producers  u8 isSet, i32 length and bytes if so
///   gap        i64 segment, i64 from offset, i64 to offset, text reason
///   sealed     i64 end offset, i64 digest, replicas, u8 isDamaged
///   segments   i32 n, n × segment record
///   segment    i64 id, i32 epoch, i64 base offset, i32 writer node, i64 writer process,
///    record    replicas, u16 ack quorum, u8 state: 0 open
///                                                  1 sealing, i64 attempt, i32 sealer
///                                                  2 sealed, as above
///                                                  3 sealed and rewritten, sealed, ages;
///                                                    since version 9
///                                                  4, 5 as 2, 3 with i32 revision after sealed;
///                                                    since version 9
///   reason     1 to 14, in the order of [Refusal.Reason]
/// ```
///
/// All numbers are big-endian. A change of any of this takes a new version number; older versions
/// stay readable. What version 1 can say is written in version 1, so that older programs read it
/// until the cluster does something that they do not know.
///
/// Thread-safety: stateless. Errors: [MalformedBytes]; no length in the bytes makes a decoder
/// allocate more than a small multiple of the bytes that are there.
public final class MetadataCodec {
  /// The oldest version, and the newest.
  static final int VERSION_1 = 1;

  static final int VERSION_2 = 2;

  static final int VERSION_3 = 3;

  static final int VERSION_4 = 4;

  static final int VERSION_5 = 5;

  static final int VERSION_6 = 6;

  /// Only for clusters at [FeatureLevel#TOPIC_SETTINGS] or above.
  static final int VERSION_7 = 7;

  /// Only for clusters at [FeatureLevel#SECURITY] or above.
  static final int VERSION_8 = 8;

  /// Only for clusters at [FeatureLevel#COMPACTION] or above.
  static final int VERSION_9 = 9;

  /// Only for clusters at [FeatureLevel#CLUSTER_SETTINGS] or above.
  static final int VERSION_10 = 10;

  /// Only for clusters at [FeatureLevel#TIERING] or above.
  static final int VERSION_11 = 11;

  /// Only for clusters at [FeatureLevel#SCHEMAS] or above.
  static final int VERSION_12 = 12;

  /// Only for clusters at [FeatureLevel#MIRRORS] or above.
  static final int VERSION_13 = 13;

  /// Only for clusters at [FeatureLevel#RELEASE_0_4] or above.
  static final int VERSION_14 = 14;

  /// Smallest size of a stored segment record: what bounds a hostile count of them.
  static final int SEGMENT_BYTES_MIN = 8 + 4 + 8 + 4 + 8 + 2 + 2 + 1;

  private static final int UUID_BYTES = 16;
  private static final int PARTITION_BYTES = UUID_BYTES + 4;

  private MetadataCodec() {}

  /// The stored form of an event.
  public static byte[] encode(MetadataEvent event) {
    ByteWriter out = new ByteWriter().u8(versionOf(event));
    switch (event) {
      case ClusterFounded e -> out.u8(1).text(e.clusterId());
      case FeatureLevelRaised e -> out.u8(20).u16(e.level().number());
      case ReplicasAssigned e -> AssignmentCodec.writeEvent(out.u8(23), e);
      case NodeRegistered e -> writeNode(out.u8(2), e.node(), versionOf(e.node()));
      case TopicCreated e -> {
        writeTopicId(out.u8(3), e.id());
        out.text(e.name()).u16(e.replicationFactor());
        writeConfigs(out, e.configs());
        writeSegments(out, e.segments());
      }
      case TopicDeleted e -> writeTopicId(out.u8(4), e.id());
      case PartitionsCreated e -> {
        writeTopicId(out.u8(5), e.id());
        writeSegments(out.i32(e.firstPartition()), e.segments());
      }
      case TopicConfigsAltered e -> {
        Integer factor = e.replicationFactor();
        writeTopicId(out.u8(factor == null ? 6 : 18), e.id());
        out.i32(e.changes().size());
        e.changes().forEach(change -> writeChange(out, change));
        if (factor != null) {
          out.u16(factor);
        }
      }
      case SegmentsSealedAndOpened e -> {
        out.u8(7).i32(e.applied().size());
        e.applied().forEach(item -> writeSealedAndOpened(out, item));
        writeSealRefused(out, e.refused());
      }
      case SegmentSealingBegun e -> {
        writePartition(out.u8(8), e.partition());
        out.i64(e.segment().value()).i64(e.attempt()).i32(e.sealer().value());
      }
      case ProducerIdsAllocated e ->
          out.u8(9).i32(e.node().value()).i64(e.firstId()).i32(e.count());
      case NodeUnregistered e -> out.u8(10).i32(e.node().value());
      case SegmentSealsBegun e -> {
        out.u8(11).i32(e.sealer().value()).i32(e.begun().size());
        for (SealBegun item : e.begun()) {
          writePartition(out, item.partition());
          out.i64(item.segment().value()).i64(item.attempt());
        }
        writeSealRefused(out, e.refused());
      }
      case ReplicaReplaced e -> {
        writePartition(out.u8(12), e.partition());
        out.i64(e.segment().value());
        writeOptionalReplica(out, e.removed());
        writeOptionalReplica(out, e.added());
      }
      case SegmentForceSealed e -> {
        writeSealedAndOpened(out.u8(13), e.change());
        writeGap(out, e.gap());
      }
      case NodeDrainingSet e -> out.u8(14).i32(e.node().value()).u8(e.isDraining() ? 1 : 0);
      case PartitionsTrimmed e -> writeTrimmed(out.u8(15), e);
      case GroupConfigsAltered e -> {
        out.u8(16).text(e.group()).i32(e.changes().size());
        e.changes().forEach(change -> writeChange(out, change));
      }
      case BrokerSettingsChanged e -> BrokerSettingsCodec.writeSettings(out.u8(35), e.settings());
      case SegmentsGivenUp e -> {
        writePartition(out.u8(17), e.partition());
        writeGap(out.i64(e.first().value()), e.gap());
      }
      case MirrorEvent e -> MirrorCodec.writeEvent(out.u8(42), e);
      case SchemaEvent e -> SchemaCodec.writeChange(out.u8(41), e.change());
      case TieringEvent e -> TieringCodec.writeEvent(out, e);
      case SecurityEvent e -> SecurityCodec.writeEvent(out, e);
      case CompactionEvent e -> CompactionCodec.writeEvent(out, e);
    }
    return out.toBytes();
  }

  private static int versionOf(MetadataEvent event) {
    return switch (event) {
      case NodeRegistered registered -> versionOf(registered.node());
      case SegmentSealsBegun _, ReplicaReplaced _, SegmentForceSealed _, NodeDrainingSet _ ->
          VERSION_2;
      case PartitionsTrimmed _ -> VERSION_3;
      case GroupConfigsAltered _ -> VERSION_4;
      case SegmentsGivenUp _ -> VERSION_5;
      case ReplicasAssigned _ -> VERSION_7;
      case FeatureLevelRaised _ -> VERSION_7;
      case TopicConfigsAltered altered ->
          altered.replicationFactor() == null ? VERSION_1 : VERSION_6;
      case MetadataEvent.QuotasSet set -> SecurityCodec.versionOf(set.quotas().keySet());
      case SecurityEvent _ -> VERSION_8;
      case CompactionEvent _ -> VERSION_9;
      case BrokerSettingsChanged _ -> VERSION_10;
      case MirrorEvent _ -> VERSION_13;
      case SchemaEvent schemas -> SchemaCodec.versionOf(schemas.change());
      case TieringEvent _ -> VERSION_11;
      default -> VERSION_1;
    };
  }

  /// The lowest version that can say all of a node.
  static int versionOf(NodeRecord node) {
    if (!node.namedListeners().isEmpty()) {
      return VERSION_7;
    }
    return node.dataHost().isEmpty() && !node.isDraining() ? VERSION_1 : VERSION_2;
  }

  private static void writeSealedAndOpened(ByteWriter out, SealedAndOpened item) {
    writePartition(out, item.partition());
    writeSealed(out.i64(item.segment().value()), item.sealed());
    writeSegment(out, item.next());
  }

  private static void writeSealRefused(ByteWriter out, List<SealRefused> refused) {
    out.i32(refused.size());
    for (SealRefused item : refused) {
      writePartition(out, item.partition());
      out.i64(item.segment().value()).u8(reasonCode(item.refusal().reason()));
      out.text(item.refusal().message());
    }
  }

  /// The event that was stored.
  public static MetadataEvent decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    checkVersion(in);
    try {
      MetadataEvent event = readEvent(in);
      in.end();
      return event;
    } catch (IllegalArgumentException invalid) {
      // A record's own constructor refused what the bytes say.
      throw new MalformedBytes("metadata event: " + invalid.getMessage(), invalid);
    }
  }

  static void checkVersion(ByteReader in) {
    int version = in.readVersion();
    if (version < VERSION_1) {
      throw new MalformedBytes("metadata of format version " + version);
    }
    if (version > VERSION_14) {
      throw new MalformedBytes(
          "metadata of format version " + version + "; this program reads versions 1 to 14",
          UnsupportedLevel.ofFormat(version));
    }
  }

  private static MetadataEvent readEvent(ByteReader in) {
    int type = in.u8();
    return switch (type) {
      case 1 -> new ClusterFounded(in.text());
      case 2 -> new NodeRegistered(readNode(in));
      case 3 ->
          new TopicCreated(readTopicId(in), in.text(), in.u16(), readConfigs(in), readSegments(in));
      case 4 -> new TopicDeleted(readTopicId(in));
      case 5 -> new PartitionsCreated(readTopicId(in), in.i32(), readSegments(in));
      case 6 -> new TopicConfigsAltered(readTopicId(in), readChanges(in));
      case 7 -> readSealedAndOpened(in);
      case 8 ->
          new SegmentSealingBegun(
              readPartition(in), new SegmentId(in.i64()), in.i64(), new NodeId(in.i32()));
      case 9 -> new ProducerIdsAllocated(new NodeId(in.i32()), in.i64(), in.i32());
      case 10 -> new NodeUnregistered(new NodeId(in.i32()));
      case 11 -> readSealsBegun(in);
      case 12 ->
          new ReplicaReplaced(
              readPartition(in),
              new SegmentId(in.i64()),
              readOptionalReplica(in),
              readOptionalReplica(in));
      case 13 -> new SegmentForceSealed(readSealedAndOpenedItem(in), readGap(in));
      case 14 -> new NodeDrainingSet(new NodeId(in.i32()), in.flag());
      case 15 -> readTrimmed(in);
      case 16 -> new GroupConfigsAltered(in.text(), readChanges(in));
      case 17 -> new SegmentsGivenUp(readPartition(in), new SegmentId(in.i64()), readGap(in));
      case 18 -> new TopicConfigsAltered(readTopicId(in), readChanges(in), in.u16());
      case 20 -> new FeatureLevelRaised(readLevel(in));
      case 23 -> AssignmentCodec.readEvent(in);
      case 26 -> new MetadataEvent.UserSet(SecurityCodec.readUser(in));
      case 27 -> new MetadataEvent.AclsCreated(SecurityCodec.readAcls(in));
      case 28 -> new MetadataEvent.AclsDeleted(SecurityCodec.readAcls(in));
      case 29 ->
          new MetadataEvent.QuotasSet(SecurityCodec.readEntity(in), SecurityCodec.readQuotas(in));
      case 30 -> new MetadataEvent.UserDeleted(in.text());
      case 31 -> new MetadataEvent.RewriteBegun(readPartition(in), CompactionCodec.readRewrite(in));
      case 32 ->
          new MetadataEvent.RewriteCancelled(readPartition(in), CompactionCodec.readRewrite(in));
      case 33 -> CompactionCodec.readCommitted(in);
      case 34 ->
          new MetadataEvent.CleanOffsetAdvanced(readPartition(in), CompactionCodec.readState(in));
      case 35 -> new BrokerSettingsChanged(BrokerSettingsCodec.readSettings(in));
      case 36, 37, 38, 39, 40 -> TieringCodec.readEvent(in, type);
      case 41 -> new SchemaEvent(SchemaCodec.readChange(in));
      case 42 -> MirrorCodec.readEvent(in);
      default -> throw new MalformedBytes("unknown type " + type + " of a metadata event");
    };
  }

  static FeatureLevel readLevel(ByteReader in) {
    int number = in.u16();
    if (number > FeatureLevel.HIGHEST.number()) {
      throw UnsupportedLevel.ofLevel(number);
    }
    return FeatureLevel.of(number);
  }

  private static void writeTrimmed(ByteWriter out, PartitionsTrimmed event) {
    out.i32(event.applied().size());
    for (Trimmed item : event.applied()) {
      writePartition(out, item.partition());
      out.i64(item.logStartOffset()).i64(item.first().value());
      writeProducers(out, item.producersAtStart());
    }
    out.i32(event.refused().size());
    for (TrimRefused item : event.refused()) {
      writePartition(out, item.partition());
      out.u8(reasonCode(item.refusal().reason())).text(item.refusal().message());
    }
  }

  private static PartitionsTrimmed readTrimmed(ByteReader in) {
    int count = in.count(PARTITION_BYTES + 8 + 8 + 1);
    List<Trimmed> applied = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      applied.add(
          new Trimmed(readPartition(in), in.i64(), new SegmentId(in.i64()), readProducers(in)));
    }
    int refusals = in.count(PARTITION_BYTES + 1 + 2);
    List<TrimRefused> refused = new ArrayList<>(refusals);
    for (int i = 0; i < refusals; i++) {
      refused.add(new TrimRefused(readPartition(in), new Refusal(readReason(in), in.text())));
    }
    return new PartitionsTrimmed(applied, refused);
  }

  static void writeProducers(ByteWriter out, @Nullable StoredProducers producers) {
    out.u8(producers == null ? 0 : 1);
    if (producers != null) {
      out.bytes(producers.bytes());
    }
  }

  static @Nullable StoredProducers readProducers(ByteReader in) {
    return in.flag() ? StoredProducers.of(in.bytes()) : null;
  }

  private static SegmentSealsBegun readSealsBegun(ByteReader in) {
    NodeId sealer = new NodeId(in.i32());
    int count = in.count(PARTITION_BYTES + 8 + 8);
    List<SealBegun> begun = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      begun.add(new SealBegun(readPartition(in), new SegmentId(in.i64()), in.i64()));
    }
    return new SegmentSealsBegun(sealer, begun, readSealRefused(in));
  }

  static List<ConfigChange> readChanges(ByteReader in) {
    int count = in.count(3);
    List<ConfigChange> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(new ConfigChange(in.text(), in.flag() ? in.text() : null));
    }
    return changes;
  }

  private static SegmentsSealedAndOpened readSealedAndOpened(ByteReader in) {
    int appliedCount = in.count(PARTITION_BYTES + SEGMENT_BYTES_MIN);
    List<SealedAndOpened> applied = new ArrayList<>(appliedCount);
    for (int i = 0; i < appliedCount; i++) {
      applied.add(readSealedAndOpenedItem(in));
    }
    return new SegmentsSealedAndOpened(applied, readSealRefused(in));
  }

  private static SealedAndOpened readSealedAndOpenedItem(ByteReader in) {
    return new SealedAndOpened(
        readPartition(in), new SegmentId(in.i64()), readSealed(in), readSegment(in));
  }

  private static List<SealRefused> readSealRefused(ByteReader in) {
    int count = in.count(PARTITION_BYTES + 8 + 1 + 2);
    List<SealRefused> refused = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      refused.add(
          new SealRefused(
              readPartition(in), new SegmentId(in.i64()), new Refusal(readReason(in), in.text())));
    }
    return refused;
  }

  static void writeGap(ByteWriter out, ForcedGap gap) {
    out.i64(gap.segment().value()).i64(gap.fromOffset()).i64(gap.toOffset()).text(gap.reason());
  }

  static ForcedGap readGap(ByteReader in) {
    return new ForcedGap(new SegmentId(in.i64()), in.i64(), in.i64(), in.text());
  }

  static void writeOptionalReplica(ByteWriter out, @Nullable ReplicaId replica) {
    out.u8(replica == null ? 0 : 1);
    if (replica != null) {
      out.i32(replica.node().value()).i64(replica.incarnation().value());
    }
  }

  static @Nullable ReplicaId readOptionalReplica(ByteReader in) {
    return in.flag() ? readReplica(in) : null;
  }

  static ReplicaId readReplica(ByteReader in) {
    return new ReplicaId(new NodeId(in.i32()), new StoreIncarnation(in.i64()));
  }

  /// @param version of the whole entry or chunk
  static void writeNode(ByteWriter out, NodeRecord node, int version) {
    out.i32(node.id().value()).i64(node.store().value()).i64(node.process().value());
    out.text(node.kafkaHost()).u16(node.kafkaPort());
    String rack = node.rack();
    out.u8(rack == null ? 0 : 1);
    if (rack != null) {
      out.text(rack);
    }
    if (version >= VERSION_2) {
      out.text(node.dataHost()).u16(node.dataPort()).u8(node.isDraining() ? 1 : 0);
    }
    if (version >= VERSION_7) {
      out.u8(node.namedListeners().size());
      node.namedListeners()
          .forEach(each -> out.text(each.listener()).text(each.host()).u16(each.port()));
    }
  }

  static NodeRecord readNode(ByteReader in) {
    boolean isVersion2 = in.version() >= VERSION_2;
    return new NodeRecord(
        new NodeId(in.i32()),
        new StoreIncarnation(in.i64()),
        new ProcessIncarnation(in.i64()),
        in.text(),
        in.u16(),
        in.flag() ? in.text() : null,
        isVersion2 ? in.text() : "",
        isVersion2 ? in.u16() : 0,
        isVersion2 && in.flag(),
        in.version() >= VERSION_7 ? readListeners(in) : List.of());
  }

  private static List<KafkaEndpoint> readListeners(ByteReader in) {
    List<KafkaEndpoint> listeners = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      listeners.add(new KafkaEndpoint(in.text(), in.text(), in.u16()));
    }
    return listeners;
  }

  static void writeTopicId(ByteWriter out, TopicId id) {
    out.i64(id.value().getMostSignificantBits()).i64(id.value().getLeastSignificantBits());
  }

  static TopicId readTopicId(ByteReader in) {
    return new TopicId(new UUID(in.i64(), in.i64()));
  }

  static void writePartition(ByteWriter out, PartitionId id) {
    writeTopicId(out, id.topic());
    out.i32(id.index());
  }

  static PartitionId readPartition(ByteReader in) {
    return new PartitionId(readTopicId(in), in.i32());
  }

  static void writeConfigs(ByteWriter out, SortedMap<String, String> configs) {
    out.i32(configs.size());
    for (Map.Entry<String, String> config : configs.entrySet()) {
      out.text(config.getKey()).text(config.getValue());
    }
  }

  static PSortedMap<String, String> readConfigs(ByteReader in) {
    int count = in.count(4);
    PSortedMap<String, String> configs = TreePMap.empty();
    for (int i = 0; i < count; i++) {
      configs = configs.plus(in.text(), in.text());
    }
    return configs;
  }

  static void writeChange(ByteWriter out, ConfigChange change) {
    String value = change.value();
    out.text(change.name()).u8(value == null ? 0 : 1);
    if (value != null) {
      out.text(value);
    }
  }

  private static void writeSegments(ByteWriter out, List<SegmentRecord> segments) {
    out.i32(segments.size());
    segments.forEach(segment -> writeSegment(out, segment));
  }

  private static List<SegmentRecord> readSegments(ByteReader in) {
    int count = in.count(SEGMENT_BYTES_MIN);
    List<SegmentRecord> segments = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      segments.add(readSegment(in));
    }
    return segments;
  }

  static void writeSegment(ByteWriter out, SegmentRecord segment) {
    out.i64(segment.id().value()).i32(segment.epoch()).i64(segment.baseOffset());
    out.i32(segment.writer().node().value()).i64(segment.writer().incarnation().value());
    writeReplicas(out, segment.replicas());
    out.u16(segment.ackQuorum());
    switch (segment.state()) {
      case SegmentState.Open open -> out.u8(0);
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
          CompactionCodec.writeAges(out, ages);
        }
      }
    }
  }

  static SegmentRecord readSegment(ByteReader in) {
    SegmentId id = new SegmentId(in.i64());
    int epoch = in.i32();
    long baseOffset = in.i64();
    WriterId writer = new WriterId(new NodeId(in.i32()), new ProcessIncarnation(in.i64()));
    List<ReplicaId> replicas = readReplicas(in);
    int ackQuorum = in.u16();
    int state = in.u8();
    return new SegmentRecord(
        id,
        epoch,
        baseOffset,
        writer,
        replicas,
        ackQuorum,
        readSegmentState(in, state),
        state == 3 || state == 5 ? CompactionCodec.readAges(in) : null);
  }

  private static SegmentState readSegmentState(ByteReader in, int state) {
    return switch (state) {
      case 0 -> new SegmentState.Open();
      case 1 -> new SegmentState.Sealing(in.i64(), new NodeId(in.i32()));
      case 2, 3 -> readSealed(in);
      case 4, 5 ->
          new SegmentState.Sealed(in.i64(), in.i64(), readReplicas(in), in.flag(), in.i32());
      default -> throw new MalformedBytes("unknown state " + state + " of a segment");
    };
  }

  private static void writeSealed(ByteWriter out, SegmentState.Sealed sealed) {
    out.i64(sealed.endOffset()).i64(sealed.digest());
    writeReplicas(out, sealed.replicas());
    out.u8(sealed.damaged() ? 1 : 0);
  }

  private static SegmentState.Sealed readSealed(ByteReader in) {
    return new SegmentState.Sealed(in.i64(), in.i64(), readReplicas(in), in.flag());
  }

  static void writeReplicas(ByteWriter out, List<ReplicaId> replicas) {
    out.u16(replicas.size());
    for (ReplicaId replica : replicas) {
      out.i32(replica.node().value()).i64(replica.incarnation().value());
    }
  }

  static List<ReplicaId> readReplicas(ByteReader in) {
    int count = in.u16();
    List<ReplicaId> replicas = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      replicas.add(readReplica(in));
    }
    return replicas;
  }

  /// Written out, so that a reordered enum does not change what is stored.
  static int reasonCode(Refusal.Reason reason) {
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

  static Refusal.Reason readReason(ByteReader in) {
    return reasonOf(in.u8());
  }

  static Refusal.Reason reasonOf(int code) {
    for (Refusal.Reason reason : Refusal.Reason.values()) {
      if (reasonCode(reason) == code) {
        return reason;
      }
    }
    throw new MalformedBytes("unknown refusal " + code);
  }
}
