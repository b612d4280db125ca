package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFormats.AGES;
import static io.floe.consensus.metadata.core.MetadataFormats.CONFIG_CHANGES;
import static io.floe.consensus.metadata.core.MetadataFormats.LEVEL;
import static io.floe.consensus.metadata.core.MetadataFormats.NODES;
import static io.floe.consensus.metadata.core.MetadataFormats.NODE_RECORD;
import static io.floe.consensus.metadata.core.MetadataFormats.PASS;
import static io.floe.consensus.metadata.core.MetadataFormats.PRODUCERS;
import static io.floe.consensus.metadata.core.MetadataFormats.REFUSAL;
import static io.floe.consensus.metadata.core.MetadataFormats.REPLICAS;
import static io.floe.consensus.metadata.core.MetadataFormats.sortedMap;
import static io.floe.consensus.metadata.core.MetadataFormats.sortedSet;
import static io.floe.consensus.metadata.core.MetadataVersion.V1;
import static io.floe.consensus.metadata.core.MetadataVersion.V10;
import static io.floe.consensus.metadata.core.MetadataVersion.V11;
import static io.floe.consensus.metadata.core.MetadataVersion.V2;
import static io.floe.consensus.metadata.core.MetadataVersion.V3;
import static io.floe.consensus.metadata.core.MetadataVersion.V4;
import static io.floe.consensus.metadata.core.MetadataVersion.V5;
import static io.floe.consensus.metadata.core.MetadataVersion.V6;
import static io.floe.consensus.metadata.core.MetadataVersion.V7;
import static io.floe.consensus.metadata.core.MetadataVersion.V8;
import static io.floe.consensus.metadata.core.MetadataVersion.V9;
import static io.floe.consensus.metadata.core.SecurityCodec.ACL;
import static io.floe.consensus.metadata.core.SecurityCodec.ACL_FILTER;
import static io.floe.consensus.metadata.core.SecurityCodec.CREDENTIALS;
import static io.floe.consensus.metadata.core.SecurityCodec.EXPECTED;
import static io.floe.consensus.metadata.core.SecurityCodec.MECHANISM;
import static io.floe.consensus.metadata.core.SecurityCodec.QUOTAS;
import static io.floe.consensus.metadata.core.SecurityCodec.QUOTA_ENTITY;
import static io.floe.consensus.metadata.core.SecurityCodec.QUOTA_KIND;
import static io.floe.consensus.metadata.core.TieringCodec.OBJECT_KEY;
import static io.floe.consensus.metadata.core.TieringCodec.POINT;
import static io.floe.consensus.metadata.core.TieringCodec.UPLOADED;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.codedOrNull;
import static io.floe.model.bytes.Formats.implied;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.NODE;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.PROCESS;
import static io.floe.model.metadata.IdFormats.REPLICA;
import static io.floe.model.metadata.IdFormats.SEGMENT;
import static io.floe.model.metadata.IdFormats.STORE;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;
import static io.floe.model.metadata.IdFormats.WRITER;

import io.floe.consensus.metadata.core.MetadataCommand.AdvanceCleanOffset;
import io.floe.consensus.metadata.core.MetadataCommand.AllocateProducerIds;
import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.AlterGroupConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AlterQuotas;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.consensus.metadata.core.MetadataCommand.AssignReplicas;
import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.CancelReassignments;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CreateAcls;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteAcls;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteTopic;
import io.floe.consensus.metadata.core.MetadataCommand.ElectPreferredLeaders;
import io.floe.consensus.metadata.core.MetadataCommand.ForceSeal;
import io.floe.consensus.metadata.core.MetadataCommand.FoundCluster;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.Placing;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel.Supporter;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.MetadataCommand.TrimPartitions;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.schema.SchemaChange;
import io.floe.model.table.TableChange;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The bytes of commands in the replicated log, and of their results in the proposers' sessions.
///
/// ```
///   command  u8 version, u8 code, fields
///   result   u8 version, then u8 0 and i64 metadata version, or a refusal
/// ```
///
/// The fields follow the components of each record, so reordering those changes the bytes.
///
/// Thread-safety: stateless. Errors: [MalformedBytes].
public final class CommandCodec {
  private static final Format<SortedMap<String, String>> SETTINGS = sortedMap(TEXT, TEXT);

  private static final Format<Placing> PLACING =
      record(
          Placing.class,
          coded(PlacementRule.class, CommandCodec::codeOf),
          NODES,
          V7.added(list(I32, NODES), List.of()));

  private static final Format<SealAndOpenItem> SEAL =
      record(
          SealAndOpenItem.class,
          PARTITION,
          SEGMENT,
          I64,
          I64,
          I64,
          FLAG,
          REPLICAS,
          FLAG,
          WRITER,
          REPLICAS,
          U16);

  private static final Format<TrimItem> TRIM =
      record(
          TrimItem.class,
          PARTITION,
          I64,
          I64,
          nullable(record(OpenFact.class, SEGMENT, FLAG, nullable(PRODUCERS))));

  private static final Format<CleanStep> STEP = record(CleanStep.class, I64, I64, nullable(PASS));

  private static final Format<Refusal.@Nullable Reason> REASON_OR_APPLIED =
      codedOrNull(Refusal.Reason.class, MetadataFormats::codeOf);

  /// Where a command has two codes, the older one implies a field, so that its entries are still
  /// judged as they were.
  private static final VersionedUnion<MetadataCommand> COMMANDS =
      VersionedUnion.of(MetadataCommand.class)
          .add(
              1,
              c -> c.level() == FeatureLevel.INITIAL ? V1 : V7,
              FoundCluster.class,
              TEXT,
              V7.added(LEVEL, FeatureLevel.INITIAL))
          .add(
              2,
              c -> MetadataFormats.versionOf(c.node()),
              RegisterNode.class,
              NODE_RECORD,
              implied(null))
          .add(
              3,
              V1,
              CreateTopic.class,
              TOPIC_ID,
              TEXT,
              I32,
              I32,
              SETTINGS,
              implied(Placing.IN_TURN))
          .add(4, V1, DeleteTopic.class, TOPIC_ID)
          .add(5, V1, CreatePartitions.class, TOPIC_ID, I32, I32, implied(Placing.IN_TURN))
          .add(6, V1, AlterTopicConfigs.class, TOPIC_ID, I64, CONFIG_CHANGES, implied(null))
          .add(7, V1, SealAndOpen.class, list(I32, SEAL))
          .add(8, V1, BeginSeal.class, PARTITION, SEGMENT, NODE)
          .add(9, V1, AllocateProducerIds.class, NODE, I32)
          .add(10, V1, UnregisterNode.class, NODE)
          .add(
              11,
              c -> versionOf(c.placing()),
              CreateTopic.class,
              TOPIC_ID,
              TEXT,
              I32,
              I32,
              SETTINGS,
              PLACING)
          .add(12, c -> versionOf(c.placing()), CreatePartitions.class, TOPIC_ID, I32, I32, PLACING)
          .add(
              13,
              V2,
              BeginSeals.class,
              NODE,
              list(I32, record(BeginSealItem.class, PARTITION, SEGMENT, I64)))
          .add(
              14,
              c -> c.offer() == null ? V2 : V9,
              ReplaceReplica.class,
              PARTITION,
              SEGMENT,
              I64,
              I64,
              REPLICAS,
              nullable(REPLICA),
              nullable(REPLICA),
              V9.added(record(ReplaceReplica.Offer.class, PROCESS, I32), null))
          .add(15, V2, ForceSeal.class, SEAL, I64, TEXT)
          .add(16, V2, SetDraining.class, NODE, FLAG)
          .add(17, V3, TrimPartitions.class, list(I32, TRIM))
          .add(
              18,
              c -> V4.max(MetadataFormats.versionOf(c.node())),
              RegisterNode.class,
              NODE_RECORD,
              STORE)
          .add(19, V4, AlterGroupConfigs.class, TEXT, CONFIG_CHANGES)
          .add(20, V5, GiveUpSegments.class, PARTITION, SEGMENT, SEGMENT, REPLICAS, TEXT)
          .add(21, V6, AlterTopicConfigs.class, TOPIC_ID, I64, CONFIG_CHANGES, I32)
          .add(
              22,
              V7,
              RaiseFeatureLevel.class,
              LEVEL,
              list(I32, record(Supporter.class, REPLICA, PROCESS)))
          .add(23, V7, AssignReplicas.class, TOPIC_ID, sortedMap(I32, NODES), nullable(I32))
          .add(24, V7, CancelReassignments.class, TOPIC_ID, list(I32, I32))
          .add(25, V7, ElectPreferredLeaders.class, TOPIC_ID, list(I32, I32))
          .add(26, V8, AlterUser.class, TEXT, EXPECTED, CREDENTIALS, sortedSet(MECHANISM))
          .add(27, V8, CreateAcls.class, list(I32, ACL))
          .add(28, V8, DeleteAcls.class, ACL_FILTER)
          .add(
              29,
              c ->
                  SecurityCodec.versionOf(c.set().keySet())
                      .max(SecurityCodec.versionOf(c.removed())),
              AlterQuotas.class,
              QUOTA_ENTITY,
              QUOTAS,
              sortedSet(QUOTA_KIND))
          .add(
              30,
              V9,
              BeginRewrite.class,
              PARTITION,
              I64,
              I64,
              SEGMENT,
              SEGMENT,
              WRITER,
              REPLICAS,
              nullable(SEGMENT))
          .add(
              31,
              c -> c.object() == null ? V9 : V11,
              CommitRewrite.class,
              PARTITION,
              I64,
              SEGMENT,
              I64,
              REPLICAS,
              AGES,
              STEP,
              V11.added(UPLOADED, null))
          .add(32, V9, CancelRewrite.class, PARTITION, SEGMENT)
          .add(33, V9, AdvanceCleanOffset.class, PARTITION, I64, I64, I64, STEP)
          .add(34, V10, AlterBrokerSettings.class, nullable(NODE), CONFIG_CHANGES)
          .add(35, V10, DeclareTopicDefaults.class, WRITER, SETTINGS)
          .add(36, V11, TieringCommand.CommitUploads.class, list(I32, UPLOADED))
          .add(37, V11, TieringCommand.Evict.class, list(I32, OBJECT_KEY))
          .add(38, V11, TieringCommand.MarkObjects.class, list(I32, OBJECT_KEY), FLAG)
          .add(39, V11, TieringCodec.ARCHIVE)
          .add(40, V11, TieringCommand.BeginPoint.class, I64, I64)
          .add(41, V11, TieringCommand.CommitPoint.class, POINT, I64, I32)
          .add(42, V11, TieringCommand.BeginSweep.class, I64, I64)
          .add(43, V11, TieringCommand.Retire.class, TEXT)
          .add(
              44,
              c -> SchemaCodec.CHANGES.versionOf(c.change()),
              SchemaCommand.class,
              I64.named("checkedRevision"),
              deferred(SchemaChange.class, () -> SchemaCodec.CHANGES.format()))
          .add(
              45,
              c -> MirrorCodec.CHANGES.versionOf(c.change()),
              MirrorCommand.class,
              list(VAR_INT, NODE).named("avoid"),
              deferred(MirrorChange.class, () -> MirrorCodec.CHANGES.format()))
          .add(
              46,
              c -> TableCodec.CHANGES.versionOf(c.change()),
              TableCommand.class,
              deferred(TableChange.class, () -> TableCodec.CHANGES.format()))
          .build();

  private CommandCodec() {}

  public static byte[] encode(MetadataCommand command) {
    return COMMANDS.encode(command);
  }

  public static MetadataCommand decode(byte[] bytes) {
    return COMMANDS.decode(bytes);
  }

  /// The lowest feature level at which every node can read the command.
  public static FeatureLevel levelOf(MetadataCommand command) {
    return COMMANDS.versionOf(command).level();
  }

  /// A feature's union that is built when it is first used, so that a node starts without it.
  private static <T> Format<T> deferred(Class<T> type, Supplier<Format<T>> format) {
    return Format.of(
        type, 1, (out, value) -> format.get().write(out, value), in -> format.get().read(in));
  }

  private static MetadataVersion versionOf(Placing placing) {
    return placing.assigned().isEmpty() ? V2 : V7;
  }

  private static int codeOf(PlacementRule rule) {
    return switch (rule) {
      case IN_TURN -> -1; // Never stored: the codes 3 and 5 imply it.
      case SPREAD -> 2;
    };
  }

  /// The bytes of what a command came to.
  public static byte[] encodeResult(CommandResult result) {
    ByteWriter out = V1.writer();
    switch (result) {
      case CommandResult.Applied applied -> out.u8(0).i64(applied.version());
      case CommandResult.Refused refused -> REFUSAL.write(out, refused.refusal());
    }
    return out.toBytes();
  }

  public static CommandResult decodeResult(byte[] bytes) {
    ByteReader in = MetadataVersion.reader(bytes);
    Refusal.Reason reason = REASON_OR_APPLIED.read(in);
    CommandResult result =
        reason == null
            ? new CommandResult.Applied(in.i64())
            : new CommandResult.Refused(new Refusal(reason, in.text()));
    in.end();
    return result;
  }
}
