package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFormats.CONFIGS;
import static io.floe.consensus.metadata.core.MetadataVersion.V13;
import static io.floe.consensus.metadata.core.MetadataVersion.V14;
import static io.floe.consensus.metadata.core.SecurityCodec.ACL;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.UUID;
import static io.floe.model.bytes.Formats.VAR;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullAs;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;

import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.security.Acl;
import java.util.List;

/// The formats of mirrors: the changes in their command, and the events that describe their state
/// in a snapshot.
final class MirrorCodec {
  private static final Format<MirrorSpec> SPEC =
      record(MirrorSpec.class, TEXT, nullAs("", TEXT), TEXT, nullAs("", TEXT), TEXT, FLAG, I64);

  private static final Format<MirrorTopic.Status> STATUS =
      coded(MirrorTopic.Status.class, List.of(MirrorTopic.Status.values())::indexOf);
  private static final Format<MirrorTopic> TOPIC =
      record(MirrorTopic.class, TOPIC_ID, TEXT, TEXT, UUID, STATUS, TEXT, I64);

  private static final Format<MirrorPartition.Epoch> EPOCH =
      record(MirrorPartition.Epoch.class, I32, I64);
  private static final Format<MirrorPartition> PROGRESS =
      record(MirrorPartition.class, EPOCH, EPOCH, I64, I64, I64);

  private static final Format<List<TopicId>> TOPIC_IDS = list(VAR_INT, TOPIC_ID);
  private static final Format<List<Long>> OFFSETS = list(VAR_INT, VAR);
  private static final Format<List<Acl>> ACLS = list(VAR_INT, ACL);
  private static final Format<List<MirrorChange.EpochStart>> EPOCH_STARTS =
      list(VAR_INT, record(MirrorChange.EpochStart.class, PARTITION, I32, EPOCH, EPOCH, I64));
  private static final Format<List<MirrorChange.LogStart>> LOG_STARTS =
      list(VAR_INT, record(MirrorChange.LogStart.class, PARTITION, I64));
  private static final Format<List<MirrorChange.Promoted>> PROMOTED =
      list(VAR_INT, record(MirrorChange.Promoted.class, TOPIC_ID, OFFSETS));

  static final VersionedUnion<MirrorChange> CHANGES =
      VersionedUnion.of(MirrorChange.class)
          .add(1, V13, MirrorChange.Create.class, TEXT, SPEC, TEXT, I64)
          .add(2, V13, MirrorChange.Alter.class, TEXT, I64, SPEC)
          .add(3, V13, MirrorChange.SetPaused.class, TEXT, TOPIC_IDS, FLAG)
          .add(4, V13, MirrorChange.Delete.class, TEXT)
          .add(5, V13, MirrorChange.Fence.class, TEXT)
          .add(6, V13, MirrorChange.AddTopic.class, I64, TOPIC, U16, CONFIGS, OFFSETS)
          .add(7, V13, MirrorChange.AddPartitions.class, TOPIC_ID, I32, OFFSETS)
          .add(8, V13, MirrorChange.Configure.class, TOPIC_ID, I64, CONFIGS)
          .add(9, V13, MirrorChange.BeginEpochs.class, EPOCH_STARTS)
          .add(10, V13, MirrorChange.Trim.class, LOG_STARTS)
          .add(11, V13, MirrorChange.Fail.class, TOPIC_ID, TEXT, FLAG)
          .add(12, V13, MirrorChange.MarkComplete.class, TOPIC_IDS, I64)
          .add(13, V13, MirrorChange.ChangeAcls.class, TEXT, I64, ACLS, ACLS)
          .add(14, V13, MirrorChange.Promote.class, TEXT, I64, PROMOTED)
          .add(15, V14, MirrorChange.RequireVerification.class, TOPIC_ID)
          .add(16, V14, MirrorChange.Verified.class, TOPIC_ID, I64, I64)
          .build();

  static final Format<MirrorEvent> EVENTS =
      union(MirrorEvent.class)
          .add(1, MirrorEvent.MirrorSet.class, TEXT, SPEC, TEXT, FLAG, I64)
          .add(2, MirrorEvent.MirrorDeleted.class, TEXT)
          .add(3, MirrorEvent.TopicSet.class, TOPIC)
          .add(4, MirrorEvent.PartitionSet.class, PARTITION, PROGRESS)
          .add(5, MirrorEvent.AclTagged.class, TEXT, ACL, FLAG)
          .add(6, MirrorEvent.ProducerIdsSkipped.class, I64)
          .build();

  private MirrorCodec() {}

  /// What a snapshot's end counts, so that a missing chunk is noticed.
  static int[] counts(MirrorState state) {
    int acls = state.mirrors().values().stream().mapToInt(each -> each.acls().size()).sum();
    return new int[] {
      state.mirrors().size(), acls, state.topics().size(), state.partitions().size()
    };
  }
}
