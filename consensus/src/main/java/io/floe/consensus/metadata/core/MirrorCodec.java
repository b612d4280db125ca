package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCodec.readConfigs;
import static io.floe.consensus.metadata.core.MetadataCodec.readPartition;
import static io.floe.consensus.metadata.core.MetadataCodec.readTopicId;
import static io.floe.consensus.metadata.core.MetadataCodec.writeConfigs;
import static io.floe.consensus.metadata.core.MetadataCodec.writePartition;
import static io.floe.consensus.metadata.core.MetadataCodec.writeTopicId;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored form of mirrors, since version 13.
///
/// ```
///   command 45     list of i32 nodes to avoid, u8 kind, and by kind:
///    1 Create         text mirror, spec, text source cluster, i64 producer id jump
///    2 Alter          text mirror, i64 version, spec
///    3 SetPaused      text mirror, list of uuid, u8 isPaused
///    4 Delete         text mirror
///    5 Fence          text mirror
///    6 AddTopic       i64 version, topic, u16 replication factor, configs, offsets
///    7 AddPartitions  uuid, i32 first, offsets
///    8 Configure      uuid, i64 topic version, configs
///    9 BeginEpochs    list of {partition, i32 leader epoch, epoch expected, epoch next, i64 skipped to}
///   10 Trim           list of {partition, i64 offset}
///   11 Fail           uuid, text reason, u8 hasDiverged
///   12 MarkComplete   list of uuid, i64 millis
///   13 ChangeAcls     text mirror, i64 version, list of added ACLs, list of removed ACLs
///   14 Promote        text mirror, i64 version, list of {uuid, offsets}
///   since version 14:
///   15 RequireVerification  uuid
///   16 Verified       uuid, i64 expected, i64 millis
///
///   event 42, and snapshot piece 20: u8 kind, and by kind:
///    1 MirrorSet           text name, spec, text source cluster, u8 isPaused, i64 version
///    2 MirrorDeleted       text name
///    3 TopicSet            topic
///    4 PartitionSet        partition, epoch previous, epoch latest, i64 skipped from,
///                          i64 skipped to, i64 promoted end
///    5 AclTagged           text mirror, ACL, u8 isTagged
///    6 ProducerIdsSkipped  i64 lowest id
///
///   spec     text source, text profile, text topics, text exclude, text groups, u8 copiesAcls,
///            i64 rate; an empty text is none
///   topic    uuid, text name, text mirror, uuid of the source, u8 status from 0, text reason,
///            i64 complete millis
///   epoch    i32 number, i64 offset
///   list     var count, elements          offsets   list of var
/// ```
final class MirrorCodec {
  private static final List<MirrorTopic.Status> STATUSES = List.of(MirrorTopic.Status.values());

  private MirrorCodec() {}

  static int versionOf(MirrorChange change) {
    return switch (change) {
      case MirrorChange.RequireVerification _, MirrorChange.Verified _ -> MetadataCodec.VERSION_14;
      default -> MetadataCodec.VERSION_13;
    };
  }

  static void writeCommand(ByteWriter out, MirrorCommand command) {
    writeList(out, command.avoid(), (to, node) -> to.i32(node.value()));
    switch (command.change()) {
      case MirrorChange.Create c ->
          writeSpec(out.u8(1).text(c.mirror()), c.spec())
              .text(c.sourceClusterId())
              .i64(c.producerIdJump());
      case MirrorChange.Alter c -> writeSpec(out.u8(2).text(c.mirror()).i64(c.version()), c.spec());
      case MirrorChange.SetPaused c -> {
        writeList(out.u8(3).text(c.mirror()), c.topics(), MetadataCodec::writeTopicId);
        out.flag(c.isPaused());
      }
      case MirrorChange.Delete c -> out.u8(4).text(c.mirror());
      case MirrorChange.Fence c -> out.u8(5).text(c.mirror());
      case MirrorChange.AddTopic c -> {
        writeTopic(out.u8(6).i64(c.version()), c.topic());
        writeConfigs(out.u16(c.replicationFactor()), c.configs());
        writeList(out, c.starts(), ByteWriter::var);
      }
      case MirrorChange.AddPartitions c -> {
        writeTopicId(out.u8(7), c.topic());
        writeList(out.i32(c.first()), c.starts(), ByteWriter::var);
      }
      case MirrorChange.Configure c -> {
        writeTopicId(out.u8(8), c.topic());
        writeConfigs(out.i64(c.topicVersion()), c.configs());
      }
      case MirrorChange.BeginEpochs c ->
          writeList(out.u8(9), c.items(), MirrorCodec::writeEpochStart);
      case MirrorChange.Trim c ->
          writeList(
              out.u8(10),
              c.items(),
              (to, item) -> {
                writePartition(to, item.partition());
                to.i64(item.offset());
              });
      case MirrorChange.Fail c -> {
        writeTopicId(out.u8(11), c.topic());
        out.text(c.reason()).flag(c.hasDiverged());
      }
      case MirrorChange.MarkComplete c -> {
        writeList(out.u8(12), c.topics(), MetadataCodec::writeTopicId);
        out.i64(c.millis());
      }
      case MirrorChange.ChangeAcls c -> {
        writeList(out.u8(13).text(c.mirror()).i64(c.version()), c.added(), SecurityCodec::writeAcl);
        writeList(out, c.removed(), SecurityCodec::writeAcl);
      }
      case MirrorChange.RequireVerification c -> writeTopicId(out.u8(15), c.topic());
      case MirrorChange.Verified c -> {
        writeTopicId(out.u8(16), c.topic());
        out.i64(c.expected()).i64(c.millis());
      }
      case MirrorChange.Promote c ->
          writeList(
              out.u8(14).text(c.mirror()).i64(c.version()),
              c.topics(),
              (to, item) -> {
                writeTopicId(to, item.topic());
                writeList(to, item.ends(), ByteWriter::var);
              });
    }
  }

  static MirrorCommand readCommand(ByteReader in) {
    List<NodeId> avoid = readList(in, from -> new NodeId(from.i32()));
    return new MirrorCommand(readChange(in, in.u8()), avoid);
  }

  private static MirrorChange readChange(ByteReader in, int kind) {
    return switch (kind) {
      case 1 -> new MirrorChange.Create(in.text(), readSpec(in), in.text(), in.i64());
      case 2 -> new MirrorChange.Alter(in.text(), in.i64(), readSpec(in));
      case 3 ->
          new MirrorChange.SetPaused(
              in.text(), readList(in, MetadataCodec::readTopicId), in.flag());
      case 4 -> new MirrorChange.Delete(in.text());
      case 5 -> new MirrorChange.Fence(in.text());
      case 6 ->
          new MirrorChange.AddTopic(
              in.i64(), readTopic(in), in.u16(), readConfigs(in), readOffsets(in));
      case 7 -> new MirrorChange.AddPartitions(readTopicId(in), in.i32(), readOffsets(in));
      case 8 -> new MirrorChange.Configure(readTopicId(in), in.i64(), readConfigs(in));
      case 9 -> new MirrorChange.BeginEpochs(readList(in, MirrorCodec::readEpochStart));
      case 10 ->
          new MirrorChange.Trim(
              readList(in, from -> new MirrorChange.LogStart(readPartition(from), from.i64())));
      case 11 -> new MirrorChange.Fail(readTopicId(in), in.text(), in.flag());
      case 12 -> new MirrorChange.MarkComplete(readList(in, MetadataCodec::readTopicId), in.i64());
      case 13 ->
          new MirrorChange.ChangeAcls(
              in.text(),
              in.i64(),
              readList(in, SecurityCodec::readAcl),
              readList(in, SecurityCodec::readAcl));
      case 14 ->
          new MirrorChange.Promote(
              in.text(),
              in.i64(),
              readList(
                  in, from -> new MirrorChange.Promoted(readTopicId(from), readOffsets(from))));
      case 15 -> new MirrorChange.RequireVerification(readTopicId(in));
      case 16 -> new MirrorChange.Verified(readTopicId(in), in.i64(), in.i64());
      default -> throw new MalformedBytes("unknown kind " + kind + " of a mirror command");
    };
  }

  static void writeEvent(ByteWriter out, MirrorEvent event) {
    switch (event) {
      case MirrorEvent.MirrorSet e ->
          writeSpec(out.u8(1).text(e.name()), e.spec())
              .text(e.sourceClusterId())
              .flag(e.isPaused())
              .i64(e.version());
      case MirrorEvent.MirrorDeleted e -> out.u8(2).text(e.name());
      case MirrorEvent.TopicSet e -> writeTopic(out.u8(3), e.topic());
      case MirrorEvent.PartitionSet(PartitionId id, MirrorPartition partition) -> {
        writePartition(out.u8(4), id);
        writeEpoch(out, partition.previous());
        writeEpoch(out, partition.latest());
        out.i64(partition.skippedFrom()).i64(partition.skippedTo()).i64(partition.promotedEnd());
      }
      case MirrorEvent.AclTagged e -> {
        SecurityCodec.writeAcl(out.u8(5).text(e.mirror()), e.acl());
        out.flag(e.isTagged());
      }
      case MirrorEvent.ProducerIdsSkipped e -> out.u8(6).i64(e.producerIdMin());
    }
  }

  static MirrorEvent readEvent(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new MirrorEvent.MirrorSet(in.text(), readSpec(in), in.text(), in.flag(), in.i64());
      case 2 -> new MirrorEvent.MirrorDeleted(in.text());
      case 3 -> new MirrorEvent.TopicSet(readTopic(in));
      case 4 ->
          new MirrorEvent.PartitionSet(
              readPartition(in),
              new MirrorPartition(readEpoch(in), readEpoch(in), in.i64(), in.i64(), in.i64()));
      case 5 -> new MirrorEvent.AclTagged(in.text(), SecurityCodec.readAcl(in), in.flag());
      case 6 -> new MirrorEvent.ProducerIdsSkipped(in.i64());
      default -> throw new MalformedBytes("unknown kind " + kind + " of a mirror event");
    };
  }

  /// What a snapshot's end counts, so that a missing chunk is noticed.
  static int[] counts(MirrorState state) {
    int acls = state.mirrors().values().stream().mapToInt(each -> each.acls().size()).sum();
    return new int[] {
      state.mirrors().size(), acls, state.topics().size(), state.partitions().size()
    };
  }

  private static ByteWriter writeSpec(ByteWriter out, MirrorSpec spec) {
    return out.text(spec.source())
        .text(Objects.toString(spec.profile(), ""))
        .text(spec.topics())
        .text(Objects.toString(spec.exclude(), ""))
        .text(spec.groups())
        .flag(spec.copiesAcls())
        .i64(spec.rateBytes());
  }

  private static MirrorSpec readSpec(ByteReader in) {
    return new MirrorSpec(
        in.text(), readOptional(in), in.text(), readOptional(in), in.text(), in.flag(), in.i64());
  }

  private static @Nullable String readOptional(ByteReader in) {
    String text = in.text();
    return text.isEmpty() ? null : text;
  }

  private static void writeTopic(ByteWriter out, MirrorTopic topic) {
    writeTopicId(out, topic.id());
    out.text(topic.name()).text(topic.mirror());
    out.i64(topic.sourceId().getMostSignificantBits())
        .i64(topic.sourceId().getLeastSignificantBits());
    out.u8(STATUSES.indexOf(topic.status())).text(topic.reason()).i64(topic.completeMillis());
  }

  private static MirrorTopic readTopic(ByteReader in) {
    return new MirrorTopic(
        readTopicId(in),
        in.text(),
        in.text(),
        new UUID(in.i64(), in.i64()),
        readStatus(in),
        in.text(),
        in.i64());
  }

  private static MirrorTopic.Status readStatus(ByteReader in) {
    int code = in.u8();
    if (code >= STATUSES.size()) {
      throw new MalformedBytes("unknown status " + code + " of a mirrored topic");
    }
    return STATUSES.get(code);
  }

  private static void writeEpochStart(ByteWriter out, MirrorChange.EpochStart item) {
    writePartition(out, item.partition());
    writeEpoch(out.i32(item.leaderEpoch()), item.expected());
    writeEpoch(out, item.next());
    out.i64(item.skippedTo());
  }

  private static MirrorChange.EpochStart readEpochStart(ByteReader in) {
    return new MirrorChange.EpochStart(
        readPartition(in), in.i32(), readEpoch(in), readEpoch(in), in.i64());
  }

  private static void writeEpoch(ByteWriter out, MirrorPartition.Epoch epoch) {
    out.i32(epoch.number()).i64(epoch.offset());
  }

  private static MirrorPartition.Epoch readEpoch(ByteReader in) {
    return new MirrorPartition.Epoch(in.i32(), in.i64());
  }

  private static List<Long> readOffsets(ByteReader in) {
    return readList(in, ByteReader::var);
  }

  private static <T> void writeList(
      ByteWriter out, List<T> elements, BiConsumer<ByteWriter, T> write) {
    out.var(elements.size());
    elements.forEach(element -> write.accept(out, element));
  }

  private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> read) {
    List<T> elements = new ArrayList<>();
    for (int left = in.varCount(1); left > 0; left--) {
      elements.add(read.apply(in));
    }
    return elements;
  }
}
