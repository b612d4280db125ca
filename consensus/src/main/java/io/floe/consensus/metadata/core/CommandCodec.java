package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCodec.readChanges;
import static io.floe.consensus.metadata.core.MetadataCodec.readConfigs;
import static io.floe.consensus.metadata.core.MetadataCodec.readNode;
import static io.floe.consensus.metadata.core.MetadataCodec.readOptionalReplica;
import static io.floe.consensus.metadata.core.MetadataCodec.readPartition;
import static io.floe.consensus.metadata.core.MetadataCodec.readProducers;
import static io.floe.consensus.metadata.core.MetadataCodec.readReplicas;
import static io.floe.consensus.metadata.core.MetadataCodec.readTopicId;
import static io.floe.consensus.metadata.core.MetadataCodec.writeChange;
import static io.floe.consensus.metadata.core.MetadataCodec.writeConfigs;
import static io.floe.consensus.metadata.core.MetadataCodec.writeNode;
import static io.floe.consensus.metadata.core.MetadataCodec.writeOptionalReplica;
import static io.floe.consensus.metadata.core.MetadataCodec.writePartition;
import static io.floe.consensus.metadata.core.MetadataCodec.writeProducers;
import static io.floe.consensus.metadata.core.MetadataCodec.writeReplicas;
import static io.floe.consensus.metadata.core.MetadataCodec.writeTopicId;

import io.floe.consensus.metadata.core.MetadataCommand.AllocateProducerIds;
import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.AlterGroupConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AssignReplicas;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.CancelReassignments;
import io.floe.consensus.metadata.core.MetadataCommand.CompactionCommand;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteTopic;
import io.floe.consensus.metadata.core.MetadataCommand.ElectPreferredLeaders;
import io.floe.consensus.metadata.core.MetadataCommand.ForceSeal;
import io.floe.consensus.metadata.core.MetadataCommand.FoundCluster;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.Placing;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataCommand.SecurityCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.MetadataCommand.TrimPartitions;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;

/// The bytes of commands in the replicated log, and of what they came to in the sessions of those
/// who proposed them.
///
/// ```
///   0         1      2
///   +---------+------+----------------------------------------------
///   | version | type | fields of the type
///   | 1 – 13  |      |
///   +---------+------+----------------------------------------------
///
///   type  command              fields
///   1     FoundCluster         text cluster id
///   2     RegisterNode         node
///   3     CreateTopic          uuid, text name, i32 partitions, i32 replication factor, configs
///   4     DeleteTopic          uuid
///   5     CreatePartitions     uuid, i32 expected, i32 partitions
///   6     AlterTopicConfigs    uuid, i64 expected version, i32 n, n × {text, u8 isSet, text if set}
///   7     SealAndOpen          i32 n, n × {partition, i64 segment, i64 attempt, i64 end, i64 digest,
///                              u8 isDamaged, replicas, u8 keepEpoch, i32 node, i64 process,
///                              replicas, u16 ack quorum}
///   8     BeginSeal            partition, i64 segment, i32 sealer
///   9     AllocateProducerIds  i32 node, i32 count
///   10    UnregisterNode       i32 node
///   since version 2:
///   11    CreateTopic          as 3, placing
///   12    CreatePartitions     as 5, placing
///   13    BeginSeals           i32 sealer, i32 n, n × {partition, i64 segment, i64 expected attempt}
///   14    ReplaceReplica       partition, i64 segment, i64 end, i64 digest, replicas expected,
///                              u8 isSet, replica to remove if so, u8 isSet, replica to add if so
///   15    ForceSeal            item of a SealAndOpen, i64 next base, text reason
///   16    SetDraining          i32 node, u8 isDraining
///   since version 3:
///   17    TrimPartitions       i32 n, n × {partition, i64 topic version, i64 log start, u8 isOpenKnown,
///                              and if so i64 segment, u8 isBegun, producers}
///   since version 4:
///   18    RegisterNode         node, i64 former store
///   19    AlterGroupConfigs    text group, i32 n, n × {text, u8 isSet, text if set}
///   since version 5:
///   20    GiveUpSegments       partition, i64 first segment, i64 last, replicas lost, text reason
///   since version 6:
///   21    AlterTopicConfigs    as 6, i32 replication factor
///   since version 7, which is feature level 2:
///   1     FoundCluster         text cluster id, u16 level
///   22    RaiseFeatureLevel    u16 level, i32 n, n × {replica, i64 process}
///   23    AssignReplicas       see [AssignmentCodec], also for nodes, node lists and indexes
///   24    CancelReassignments  uuid, indexes
///   25    ElectPreferredLeaders  uuid, indexes
///   since version 8, which is feature level 3:
///   26–29 users, ACLs, quotas  see [SecurityCodec]
///   since version 9, which is feature level 5:
///   30–33 compaction           see [CompactionCodec]
///   14    ReplaceReplica       as before, then the offer: i64 process, i32 revision
///   since version 10, which is feature level 6:
///   34–35 broker settings      see [BrokerSettingsCodec]
///   since version 11, which is feature level 7:
///   36–43 tiered storage       see [TieringCodec]
///   since version 12, which is feature level 9:
///   44    SchemaCommand        see [SchemaCodec]
///   since version 13, which is feature level 10:
///   45    MirrorCommand        see [MirrorCodec]
///
///   placing: u8 rule (2 spread), nodes to avoid; since version 7 also the assigned node lists.
///   Types 3 and 5 mean the first rule, by which those entries were judged; type 2 replaces any
///   store, for the same reason.
///
///   result: u8 version, u8 0 and i64 metadata version | u8 reason and text message
/// ```
///
/// The other forms, and the codes of reasons, are those of [MetadataCodec].
///
/// Thread-safety: stateless. Errors: [MalformedBytes].
public final class CommandCodec {
  private static final int SPREAD = 2;
  private static final int ITEM_BYTES_MIN = 20 + 8 + 8 + 8 + 8 + 1 + 2 + 1 + 12 + 2 + 2;
  private static final int TRIM_ITEM_BYTES_MIN = 20 + 8 + 8 + 1;
  private static final int BEGIN_ITEM_BYTES = 20 + 8 + 8;
  private static final int SUPPORTER_BYTES = 4 + 8 + 8;

  private CommandCodec() {}

  public static byte[] encode(MetadataCommand command) {
    ByteWriter out = new ByteWriter().u8(versionOf(command));
    switch (command) {
      case FoundCluster c -> {
        out.u8(1).text(c.clusterId());
        if (c.level() != FeatureLevel.INITIAL) {
          out.u16(c.level().number());
        }
      }
      case RaiseFeatureLevel c -> writeRaise(out.u8(22), c);
      case RegisterNode c -> {
        StoreIncarnation former = c.former();
        writeNode(out.u8(former == null ? 2 : 18), c.node(), versionOf(c));
        if (former != null) {
          out.i64(former.value());
        }
      }
      case CreateTopic c -> {
        writeTopicId(out.u8(isInTurn(c.placing()) ? 3 : 11), c.id());
        out.text(c.name()).i32(c.partitions()).i32(c.replicationFactor());
        writeConfigs(out, c.configs());
        writePlacing(out, c.placing());
      }
      case DeleteTopic c -> writeTopicId(out.u8(4), c.id());
      case CreatePartitions c -> {
        writeTopicId(out.u8(isInTurn(c.placing()) ? 5 : 12), c.id());
        out.i32(c.expectedPartitions()).i32(c.partitions());
        writePlacing(out, c.placing());
      }
      case AlterTopicConfigs c -> {
        Integer factor = c.replicationFactor();
        writeTopicId(out.u8(factor == null ? 6 : 21), c.id());
        out.i64(c.expectedVersion()).i32(c.changes().size());
        c.changes().forEach(change -> writeChange(out, change));
        if (factor != null) {
          out.i32(factor);
        }
      }
      case AssignReplicas c -> AssignmentCodec.writeCommand(out.u8(23), c);
      case CancelReassignments c ->
          AssignmentCodec.writeIndexes(out.u8(24), c.id(), c.partitions());
      case ElectPreferredLeaders c ->
          AssignmentCodec.writeIndexes(out.u8(25), c.id(), c.partitions());
      case AlterGroupConfigs c -> {
        out.u8(19).text(c.group()).i32(c.changes().size());
        c.changes().forEach(change -> writeChange(out, change));
      }
      case AlterBrokerSettings c -> BrokerSettingsCodec.writeAlter(out.u8(34), c);
      case DeclareTopicDefaults c -> BrokerSettingsCodec.writeDeclare(out.u8(35), c);
      case SealAndOpen c -> {
        out.u8(7).i32(c.items().size());
        c.items().forEach(item -> writeItem(out, item));
      }
      case BeginSeal c -> {
        writePartition(out.u8(8), c.partition());
        out.i64(c.segment().value()).i32(c.sealer().value());
      }
      case AllocateProducerIds c -> out.u8(9).i32(c.node().value()).i32(c.count());
      case UnregisterNode c -> out.u8(10).i32(c.node().value());
      case BeginSeals c -> {
        out.u8(13).i32(c.sealer().value()).i32(c.items().size());
        for (BeginSealItem item : c.items()) {
          writePartition(out, item.partition());
          out.i64(item.segment().value()).i64(item.expectedAttempt());
        }
      }
      case ReplaceReplica c -> {
        writePartition(out.u8(14), c.partition());
        out.i64(c.segment().value()).i64(c.endOffset()).i64(c.digest());
        writeReplicas(out, c.expected());
        writeOptionalReplica(out, c.remove());
        writeOptionalReplica(out, c.add());
        ReplaceReplica.Offer offer = c.offer();
        if (offer != null) {
          out.i64(offer.process().value()).i32(offer.revision());
        }
      }
      case ForceSeal c -> {
        writeItem(out.u8(15), c.item());
        out.i64(c.nextBaseOffset()).text(c.reason());
      }
      case GiveUpSegments c -> {
        writePartition(out.u8(20), c.partition());
        writeReplicas(out.i64(c.first().value()).i64(c.last().value()), c.lost());
        out.text(c.reason());
      }
      case SetDraining c -> out.u8(16).i32(c.node().value()).u8(c.isDraining() ? 1 : 0);
      case TrimPartitions c -> {
        out.u8(17).i32(c.items().size());
        c.items().forEach(item -> writeTrim(out, item));
      }
      case SchemaCommand c ->
          SchemaCodec.writeChange(out.u8(44).i64(c.checkedRevision()), c.change());
      case MirrorCommand c -> MirrorCodec.writeCommand(out.u8(45), c);
      case TieringCommand c -> TieringCodec.writeCommand(out, c);
      case SecurityCommand c -> SecurityCodec.writeCommand(out, c);
      case CompactionCommand c -> CompactionCodec.writeCommand(out, c);
    }
    return out.toBytes();
  }

  /// The lowest feature level at which every node can read the command.
  public static FeatureLevel levelOf(MetadataCommand command) {
    return switch (versionOf(command)) {
      case MetadataCodec.VERSION_14 -> FeatureLevel.RELEASE_0_4;
      case MetadataCodec.VERSION_13 -> FeatureLevel.MIRRORS;
      case MetadataCodec.VERSION_12 -> FeatureLevel.SCHEMAS;
      case MetadataCodec.VERSION_11 -> FeatureLevel.TIERING;
      case MetadataCodec.VERSION_10 -> FeatureLevel.CLUSTER_SETTINGS;
      case MetadataCodec.VERSION_9 -> FeatureLevel.COMPACTION;
      case MetadataCodec.VERSION_8 -> FeatureLevel.SECURITY;
      case MetadataCodec.VERSION_7 -> FeatureLevel.TOPIC_SETTINGS;
      default -> FeatureLevel.INITIAL;
    };
  }

  private static int versionOf(MetadataCommand command) {
    return switch (command) {
      case FoundCluster found ->
          found.level() == FeatureLevel.INITIAL ? MetadataCodec.VERSION_1 : MetadataCodec.VERSION_7;
      case RaiseFeatureLevel _ -> MetadataCodec.VERSION_7;
      case RegisterNode register ->
          register.former() == null
              ? MetadataCodec.versionOf(register.node())
              : Math.max(MetadataCodec.VERSION_4, MetadataCodec.versionOf(register.node()));
      case CreateTopic create -> versionOf(create.placing());
      case CreatePartitions create -> versionOf(create.placing());
      case ReplaceReplica replace ->
          replace.offer() == null ? MetadataCodec.VERSION_2 : MetadataCodec.VERSION_9;
      case BeginSeals _, ForceSeal _, SetDraining _ -> MetadataCodec.VERSION_2;
      case TrimPartitions _ -> MetadataCodec.VERSION_3;
      case AlterGroupConfigs _ -> MetadataCodec.VERSION_4;
      case GiveUpSegments _ -> MetadataCodec.VERSION_5;
      case AssignReplicas _, CancelReassignments _, ElectPreferredLeaders _ ->
          MetadataCodec.VERSION_7;
      case AlterTopicConfigs alter ->
          alter.replicationFactor() == null ? MetadataCodec.VERSION_1 : MetadataCodec.VERSION_6;
      case MetadataCommand.AlterQuotas alter ->
          Math.max(
              SecurityCodec.versionOf(alter.set().keySet()),
              SecurityCodec.versionOf(alter.removed()));
      case SecurityCommand _ -> MetadataCodec.VERSION_8;
      case SchemaCommand schemas -> SchemaCodec.versionOf(schemas.change());
      case MirrorCommand c -> MirrorCodec.versionOf(c.change());
      case TieringCommand _ -> MetadataCodec.VERSION_11;
      case MetadataCommand.CommitRewrite commit when commit.object() != null ->
          MetadataCodec.VERSION_11;
      case CompactionCommand _ -> MetadataCodec.VERSION_9;
      case AlterBrokerSettings _, DeclareTopicDefaults _ -> MetadataCodec.VERSION_10;
      default -> MetadataCodec.VERSION_1;
    };
  }

  private static int versionOf(Placing placing) {
    if (!placing.assigned().isEmpty()) {
      return MetadataCodec.VERSION_7;
    }
    return isInTurn(placing) ? MetadataCodec.VERSION_1 : MetadataCodec.VERSION_2;
  }

  private static boolean isInTurn(Placing placing) {
    return placing.rule() == PlacementRule.IN_TURN;
  }

  private static void writePlacing(ByteWriter out, Placing placing) {
    if (!isInTurn(placing)) {
      AssignmentCodec.writeNodes(out.u8(SPREAD), placing.avoid());
    }
    if (versionOf(placing) >= MetadataCodec.VERSION_7) {
      AssignmentCodec.writeNodeLists(out, placing.assigned());
    }
  }

  private static Placing readPlacing(ByteReader in) {
    int rule = in.u8();
    if (rule != SPREAD) {
      throw new MalformedBytes("unknown rule " + rule + " of placement");
    }
    return new Placing(
        PlacementRule.SPREAD,
        AssignmentCodec.readNodes(in),
        in.version() < MetadataCodec.VERSION_7 ? List.of() : AssignmentCodec.readNodeLists(in));
  }

  private static void writeItem(ByteWriter out, SealAndOpenItem item) {
    writePartition(out, item.partition());
    out.i64(item.segment().value()).i64(item.attempt()).i64(item.endOffset()).i64(item.digest());
    writeReplicas(out.u8(item.damaged() ? 1 : 0), item.finalReplicas());
    out.u8(item.keepEpoch() ? 1 : 0);
    out.i32(item.writer().node().value()).i64(item.writer().incarnation().value());
    writeReplicas(out, item.nextReplicas());
    out.u16(item.nextAckQuorum());
  }

  public static MetadataCommand decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    MetadataCodec.checkVersion(in);
    try {
      MetadataCommand command = read(in);
      in.end();
      return command;
    } catch (IllegalArgumentException invalid) {
      throw new MalformedBytes("metadata command: " + invalid.getMessage(), invalid);
    }
  }

  private static MetadataCommand read(ByteReader in) {
    int type = in.u8();
    return switch (type) {
      case 1 ->
          new FoundCluster(
              in.text(),
              in.version() < MetadataCodec.VERSION_7
                  ? FeatureLevel.INITIAL
                  : MetadataCodec.readLevel(in));
      case 2 -> new RegisterNode(readNode(in), null);
      case 3 ->
          new CreateTopic(
              readTopicId(in), in.text(), in.i32(), in.i32(), readConfigs(in), Placing.IN_TURN);
      case 4 -> new DeleteTopic(readTopicId(in));
      case 5 -> new CreatePartitions(readTopicId(in), in.i32(), in.i32(), Placing.IN_TURN);
      case 6 -> new AlterTopicConfigs(readTopicId(in), in.i64(), readChanges(in));
      case 7 -> readSealAndOpen(in);
      case 8 -> new BeginSeal(readPartition(in), new SegmentId(in.i64()), new NodeId(in.i32()));
      case 9 -> new AllocateProducerIds(new NodeId(in.i32()), in.i32());
      case 10 -> new UnregisterNode(new NodeId(in.i32()));
      case 11 ->
          new CreateTopic(
              readTopicId(in), in.text(), in.i32(), in.i32(), readConfigs(in), readPlacing(in));
      case 12 -> new CreatePartitions(readTopicId(in), in.i32(), in.i32(), readPlacing(in));
      case 13 -> readBeginSeals(in);
      case 14 ->
          new ReplaceReplica(
              readPartition(in),
              new SegmentId(in.i64()),
              in.i64(),
              in.i64(),
              readReplicas(in),
              readOptionalReplica(in),
              readOptionalReplica(in),
              in.version() < MetadataCodec.VERSION_9
                  ? null
                  : new ReplaceReplica.Offer(new ProcessIncarnation(in.i64()), in.i32()));
      case 15 -> new ForceSeal(readItem(in), in.i64(), in.text());
      case 16 -> new SetDraining(new NodeId(in.i32()), in.flag());
      case 17 -> readTrim(in);
      case 18 -> new RegisterNode(readNode(in), new StoreIncarnation(in.i64()));
      case 19 -> new AlterGroupConfigs(in.text(), readChanges(in));
      case 20 ->
          new GiveUpSegments(
              readPartition(in),
              new SegmentId(in.i64()),
              new SegmentId(in.i64()),
              readReplicas(in),
              in.text());
      case 21 -> new AlterTopicConfigs(readTopicId(in), in.i64(), readChanges(in), in.i32());
      case 22 -> readRaise(in);
      case 23 -> AssignmentCodec.readCommand(in);
      case 24 -> new CancelReassignments(readTopicId(in), AssignmentCodec.readIndexes(in));
      case 25 -> new ElectPreferredLeaders(readTopicId(in), AssignmentCodec.readIndexes(in));
      case 26 -> SecurityCodec.readAlterUser(in);
      case 27 -> new MetadataCommand.CreateAcls(SecurityCodec.readAcls(in));
      case 28 -> new MetadataCommand.DeleteAcls(SecurityCodec.readFilter(in));
      case 29 -> SecurityCodec.readAlterQuotas(in);
      case 30 -> CompactionCodec.readBegin(in);
      case 31 -> CompactionCodec.readCommit(in);
      case 32 -> CompactionCodec.readCancel(in);
      case 33 -> CompactionCodec.readAdvance(in);
      case 34 -> BrokerSettingsCodec.readAlter(in);
      case 35 -> BrokerSettingsCodec.readDeclare(in);
      case 36, 37, 38, 39, 40, 41, 42, 43 -> TieringCodec.readCommand(in, type);
      case 44 -> SchemaCodec.readCommand(in);
      case 45 -> MirrorCodec.readCommand(in);
      default -> throw new MalformedBytes("unknown type " + type + " of a metadata command");
    };
  }

  private static void writeRaise(ByteWriter out, RaiseFeatureLevel command) {
    out.u16(command.level().number()).i32(command.supporters().size());
    for (RaiseFeatureLevel.Supporter supporter : command.supporters()) {
      out.i32(supporter.replica().node().value()).i64(supporter.replica().incarnation().value());
      out.i64(supporter.process().value());
    }
  }

  private static RaiseFeatureLevel readRaise(ByteReader in) {
    FeatureLevel level = MetadataCodec.readLevel(in);
    int count = in.count(SUPPORTER_BYTES);
    List<RaiseFeatureLevel.Supporter> supporters = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      supporters.add(
          new RaiseFeatureLevel.Supporter(
              MetadataCodec.readReplica(in), new ProcessIncarnation(in.i64())));
    }
    return new RaiseFeatureLevel(level, supporters);
  }

  private static void writeTrim(ByteWriter out, TrimItem item) {
    writePartition(out, item.partition());
    OpenFact open = item.open();
    out.i64(item.topicVersion()).i64(item.logStartOffset()).u8(open == null ? 0 : 1);
    if (open != null) {
      out.i64(open.segment().value()).u8(open.isBegun() ? 1 : 0);
      writeProducers(out, open.producersAtBase());
    }
  }

  private static TrimPartitions readTrim(ByteReader in) {
    int count = in.count(TRIM_ITEM_BYTES_MIN);
    List<TrimItem> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(
          new TrimItem(
              readPartition(in),
              in.i64(),
              in.i64(),
              in.flag()
                  ? new OpenFact(new SegmentId(in.i64()), in.flag(), readProducers(in))
                  : null));
    }
    return new TrimPartitions(items);
  }

  private static SealAndOpen readSealAndOpen(ByteReader in) {
    int count = in.count(ITEM_BYTES_MIN);
    List<SealAndOpenItem> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(readItem(in));
    }
    return new SealAndOpen(items);
  }

  private static SealAndOpenItem readItem(ByteReader in) {
    return new SealAndOpenItem(
        readPartition(in),
        new SegmentId(in.i64()),
        in.i64(),
        in.i64(),
        in.i64(),
        in.flag(),
        readReplicas(in),
        in.flag(),
        new WriterId(new NodeId(in.i32()), new ProcessIncarnation(in.i64())),
        readReplicas(in),
        in.u16());
  }

  private static BeginSeals readBeginSeals(ByteReader in) {
    NodeId sealer = new NodeId(in.i32());
    int count = in.count(BEGIN_ITEM_BYTES);
    List<BeginSealItem> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(new BeginSealItem(readPartition(in), new SegmentId(in.i64()), in.i64()));
    }
    return new BeginSeals(sealer, items);
  }

  /// The bytes of what a command came to.
  public static byte[] encodeResult(CommandResult result) {
    ByteWriter out = new ByteWriter().u8(MetadataCodec.VERSION_1);
    switch (result) {
      case CommandResult.Applied applied -> out.u8(0).i64(applied.version());
      case CommandResult.Refused refused ->
          out.u8(MetadataCodec.reasonCode(refused.refusal().reason()))
              .text(refused.refusal().message());
    }
    return out.toBytes();
  }

  public static CommandResult decodeResult(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    MetadataCodec.checkVersion(in);
    CommandResult result;
    int code = in.u8();
    if (code == 0) {
      result = new CommandResult.Applied(in.i64());
    } else {
      result = new CommandResult.Refused(new Refusal(MetadataCodec.reasonOf(code), in.text()));
    }
    in.end();
    return result;
  }
}
