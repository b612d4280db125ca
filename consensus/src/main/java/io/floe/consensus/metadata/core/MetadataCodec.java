package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFormats.ASSIGNMENT;
import static io.floe.consensus.metadata.core.MetadataFormats.BROKER_SETTINGS;
import static io.floe.consensus.metadata.core.MetadataFormats.COMPACTION;
import static io.floe.consensus.metadata.core.MetadataFormats.CONFIGS;
import static io.floe.consensus.metadata.core.MetadataFormats.CONFIG_CHANGES;
import static io.floe.consensus.metadata.core.MetadataFormats.GAP;
import static io.floe.consensus.metadata.core.MetadataFormats.LEVEL;
import static io.floe.consensus.metadata.core.MetadataFormats.NODE_RECORD;
import static io.floe.consensus.metadata.core.MetadataFormats.PRODUCERS;
import static io.floe.consensus.metadata.core.MetadataFormats.REFUSAL;
import static io.floe.consensus.metadata.core.MetadataFormats.REWRITE;
import static io.floe.consensus.metadata.core.MetadataFormats.SEALED;
import static io.floe.consensus.metadata.core.MetadataFormats.SEGMENT_RECORD;
import static io.floe.consensus.metadata.core.MetadataFormats.sortedMap;
import static io.floe.consensus.metadata.core.MetadataVersion.V1;
import static io.floe.consensus.metadata.core.MetadataVersion.V10;
import static io.floe.consensus.metadata.core.MetadataVersion.V11;
import static io.floe.consensus.metadata.core.MetadataVersion.V14;
import static io.floe.consensus.metadata.core.MetadataVersion.V2;
import static io.floe.consensus.metadata.core.MetadataVersion.V3;
import static io.floe.consensus.metadata.core.MetadataVersion.V4;
import static io.floe.consensus.metadata.core.MetadataVersion.V5;
import static io.floe.consensus.metadata.core.MetadataVersion.V6;
import static io.floe.consensus.metadata.core.MetadataVersion.V7;
import static io.floe.consensus.metadata.core.MetadataVersion.V8;
import static io.floe.consensus.metadata.core.MetadataVersion.V9;
import static io.floe.consensus.metadata.core.SecurityCodec.ACL;
import static io.floe.consensus.metadata.core.SecurityCodec.QUOTAS;
import static io.floe.consensus.metadata.core.SecurityCodec.QUOTA_ENTITY;
import static io.floe.consensus.metadata.core.SecurityCodec.USER;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.implied;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.NODE;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.REPLICA;
import static io.floe.model.metadata.IdFormats.SEGMENT;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;

import io.floe.consensus.metadata.core.MetadataEvent.AclsCreated;
import io.floe.consensus.metadata.core.MetadataEvent.AclsDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.BrokerSettingsChanged;
import io.floe.consensus.metadata.core.MetadataEvent.CleanOffsetAdvanced;
import io.floe.consensus.metadata.core.MetadataEvent.ClusterFounded;
import io.floe.consensus.metadata.core.MetadataEvent.FeatureLevelRaised;
import io.floe.consensus.metadata.core.MetadataEvent.GroupConfigsAltered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeDrainingSet;
import io.floe.consensus.metadata.core.MetadataEvent.NodeRegistered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeUnregistered;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsCreated;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsTrimmed;
import io.floe.consensus.metadata.core.MetadataEvent.ProducerIdsAllocated;
import io.floe.consensus.metadata.core.MetadataEvent.QuotasSet;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicaReplaced;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicasAssigned;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteBegun;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.consensus.metadata.core.MetadataEvent.SealBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SealRefused;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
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
import io.floe.consensus.metadata.core.MetadataEvent.UserDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.UserSet;
import io.floe.model.bytes.Format;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;

/// The bytes of metadata events: u8 version, u8 code, fields. The fields follow the components of
/// each record, so reordering those changes the bytes.
///
/// Thread-safety: stateless. Errors: [MalformedBytes]; no length in the bytes makes a decoder
/// allocate more than a small multiple of the bytes that are there.
public final class MetadataCodec {
  private static final Format<List<SegmentRecord>> SEGMENTS = list(I32, SEGMENT_RECORD);

  private static final Format<SealedAndOpened> SEAL =
      record(SealedAndOpened.class, PARTITION, SEGMENT, SEALED, SEGMENT_RECORD);
  private static final Format<List<SealBegun>> SEALS_BEGUN =
      list(I32, record(SealBegun.class, PARTITION, SEGMENT, I64));
  private static final Format<List<SealRefused>> SEALS_REFUSED =
      list(I32, record(SealRefused.class, PARTITION, SEGMENT, REFUSAL));

  private static final Format<List<Trimmed>> TRIMS =
      list(I32, record(Trimmed.class, PARTITION, I64, SEGMENT, nullable(PRODUCERS)));
  private static final Format<List<TrimRefused>> TRIMS_REFUSED =
      list(I32, record(TrimRefused.class, PARTITION, REFUSAL));

  private static final VersionedUnion<MetadataEvent> EVENTS =
      VersionedUnion.of(MetadataEvent.class)
          .add(1, V1, ClusterFounded.class, TEXT)
          .add(2, e -> MetadataFormats.versionOf(e.node()), NodeRegistered.class, NODE_RECORD)
          .add(3, V1, TopicCreated.class, TOPIC_ID, TEXT, U16, CONFIGS, SEGMENTS)
          .add(4, V1, TopicDeleted.class, TOPIC_ID)
          .add(5, V1, PartitionsCreated.class, TOPIC_ID, I32, SEGMENTS)
          .add(6, V1, TopicConfigsAltered.class, TOPIC_ID, CONFIG_CHANGES, implied(null))
          .add(7, V1, SegmentsSealedAndOpened.class, list(I32, SEAL), SEALS_REFUSED)
          .add(8, V1, SegmentSealingBegun.class, PARTITION, SEGMENT, I64, NODE)
          .add(9, V1, ProducerIdsAllocated.class, NODE, I64, I32)
          .add(10, V1, NodeUnregistered.class, NODE)
          .add(11, V2, SegmentSealsBegun.class, NODE, SEALS_BEGUN, SEALS_REFUSED)
          .add(
              12,
              V2,
              ReplicaReplaced.class,
              PARTITION,
              SEGMENT,
              nullable(REPLICA),
              nullable(REPLICA))
          .add(13, V2, SegmentForceSealed.class, SEAL, GAP)
          .add(14, V2, NodeDrainingSet.class, NODE, FLAG)
          .add(15, V3, PartitionsTrimmed.class, TRIMS, TRIMS_REFUSED)
          .add(16, V4, GroupConfigsAltered.class, TEXT, CONFIG_CHANGES)
          .add(17, V5, SegmentsGivenUp.class, PARTITION, SEGMENT, GAP)
          .add(18, V6, TopicConfigsAltered.class, TOPIC_ID, CONFIG_CHANGES, U16)
          .add(20, V7, FeatureLevelRaised.class, LEVEL)
          .add(23, V7, ReplicasAssigned.class, TOPIC_ID, sortedMap(I32, ASSIGNMENT))
          .add(26, V8, UserSet.class, USER)
          .add(27, V8, AclsCreated.class, list(I32, ACL))
          .add(28, V8, AclsDeleted.class, list(I32, ACL))
          .add(
              29,
              e -> SecurityCodec.versionOf(e.quotas().keySet()),
              QuotasSet.class,
              QUOTA_ENTITY,
              QUOTAS)
          .add(30, V8, UserDeleted.class, TEXT)
          .add(31, V9, RewriteBegun.class, PARTITION, REWRITE)
          .add(32, V9, RewriteCancelled.class, PARTITION, REWRITE)
          .add(33, V9, RewriteCommitted.class, PARTITION, SEGMENT_RECORD, list(I32, SEGMENT))
          .add(34, V9, CleanOffsetAdvanced.class, PARTITION, COMPACTION)
          .add(35, V10, BrokerSettingsChanged.class, BROKER_SETTINGS)
          .add(36, V11, TieringEvent.RemoteSet.class, TieringCodec.REMOTE)
          .add(37, V11, TieringEvent.Evicted.class, PARTITION, SEGMENT)
          .add(38, V11, TieringCodec.PREFIX_ARCHIVED)
          .add(39, V11, TieringEvent.UploadsDiscarded.class, PARTITION)
          .add(40, V11, TieringEvent.StateSet.class, TieringCodec.STATE)
          .add(
              41,
              e -> SchemaCodec.CHANGES.versionOf(e.change()),
              SchemaEvent.class,
              SchemaCodec.CHANGES.format())
          .add(42, MirrorCodec.EVENTS.versions(), MirrorCodec.EVENTS.format())
          .add(43, V14, TableEvent.TableSet.class, TableCodec.TABLE)
          .add(44, V14, TableEvent.TableRemoved.class, TEXT)
          .build();

  private MetadataCodec() {}

  public static byte[] encode(MetadataEvent event) {
    return EVENTS.encode(event);
  }

  public static MetadataEvent decode(byte[] bytes) {
    return EVENTS.decode(bytes);
  }
}
