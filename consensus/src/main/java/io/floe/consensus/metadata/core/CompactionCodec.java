package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCodec.readPartition;
import static io.floe.consensus.metadata.core.MetadataCodec.readReplicas;
import static io.floe.consensus.metadata.core.MetadataCodec.writePartition;
import static io.floe.consensus.metadata.core.MetadataCodec.writeReplicas;

import io.floe.consensus.metadata.core.MetadataCommand.AdvanceCleanOffset;
import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CompactionCommand;
import io.floe.consensus.metadata.core.MetadataEvent.CleanOffsetAdvanced;
import io.floe.consensus.metadata.core.MetadataEvent.CompactionEvent;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteBegun;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.CompactionState.Mark;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored forms of compaction, for [CommandCodec], [MetadataCodec] and [MetadataSnapshot]. All
/// belong to version 9. Every command and event begins with its type and its partition.
///
/// ```
///   type  command              further fields
///   30    BeginRewrite         i64 topic version, i64 generation, i64 first, i64 last, owner,
///                              replicas, u8 isSet, i64 superseded output if so
///   31    CommitRewrite        i64 topic version, i64 output, i64 digest, replicas, ages, step
///   32    CancelRewrite        i64 output
///   33    AdvanceCleanOffset   i64 topic version, i64 generation, i64 offset, step
///
///   type  event                further fields
///   31    RewriteBegun         rewrite
///   32    RewriteCancelled     rewrite
///   33    RewriteCommitted     segment record, i32 n, n × i64 input
///   34    CleanOffsetAdvanced  compaction
///
///   owner       i32 node, i64 process
///   ages        i64 oldest, i64 newest
///   pass        u8 isSet, and if so i64 finished, i64 duration, i64 bytes before, i64 bytes after
///   step        i64 time, i64 first tombstone, pass
///   rewrite     i64 output, i64 first, i64 last, owner, replicas
///   compaction  i64 generation, i64 clean offset, i64 first tombstone,
///               u8 n, n × {i64 offset, i64 time}, u8 isPending, rewrite if so, pass
/// ```
final class CompactionCodec {
  private CompactionCodec() {}

  static void writeCommand(ByteWriter out, CompactionCommand command) {
    switch (command) {
      case BeginRewrite c -> {
        writePartition(out.u8(30), c.partition());
        out.i64(c.topicVersion()).i64(c.generation()).i64(c.first().value()).i64(c.last().value());
        writeOwner(out, c.owner());
        writeReplicas(out, c.targets());
        SegmentId superseded = c.supersedes();
        out.flag(superseded != null);
        if (superseded != null) {
          out.i64(superseded.value());
        }
      }
      case CommitRewrite c -> {
        writePartition(out.u8(31), c.partition());
        out.i64(c.topicVersion()).i64(c.output().value()).i64(c.digest());
        writeReplicas(out, c.holders());
        writeAges(out, c.ages());
        writeStep(out, c.step());
        if (c.object() != null) {
          TieringCodec.writeWhole(out, c.object());
        }
      }
      case CancelRewrite c -> {
        writePartition(out.u8(32), c.partition());
        out.i64(c.output().value());
      }
      case AdvanceCleanOffset c -> {
        writePartition(out.u8(33), c.partition());
        writeStep(out.i64(c.topicVersion()).i64(c.generation()).i64(c.offset()), c.step());
      }
    }
  }

  static BeginRewrite readBegin(ByteReader in) {
    return new BeginRewrite(
        readPartition(in),
        in.i64(),
        in.i64(),
        readId(in),
        readId(in),
        readOwner(in),
        readReplicas(in),
        in.flag() ? readId(in) : null);
  }

  static CommitRewrite readCommit(ByteReader in) {
    return new CommitRewrite(
        readPartition(in),
        in.i64(),
        readId(in),
        in.i64(),
        readReplicas(in),
        readAges(in),
        readStep(in),
        in.version() < MetadataCodec.VERSION_11 ? null : TieringCodec.readUploaded(in));
  }

  static CancelRewrite readCancel(ByteReader in) {
    return new CancelRewrite(readPartition(in), readId(in));
  }

  static AdvanceCleanOffset readAdvance(ByteReader in) {
    return new AdvanceCleanOffset(readPartition(in), in.i64(), in.i64(), in.i64(), readStep(in));
  }

  static void writeEvent(ByteWriter out, CompactionEvent event) {
    switch (event) {
      case RewriteBegun e -> {
        writePartition(out.u8(31), e.partition());
        writeRewrite(out, e.rewrite());
      }
      case RewriteCancelled e -> {
        writePartition(out.u8(32), e.partition());
        writeRewrite(out, e.rewrite());
      }
      case RewriteCommitted e -> {
        writePartition(out.u8(33), e.partition());
        MetadataCodec.writeSegment(out, e.output());
        out.i32(e.inputs().size());
        e.inputs().forEach(input -> out.i64(input.value()));
      }
      case CleanOffsetAdvanced e -> {
        writePartition(out.u8(34), e.partition());
        writeState(out, e.compaction());
      }
    }
  }

  static RewriteCommitted readCommitted(ByteReader in) {
    PartitionId partition = readPartition(in);
    SegmentRecord output = MetadataCodec.readSegment(in);
    List<SegmentId> inputs = new ArrayList<>();
    for (int left = in.count(8); left > 0; left--) {
      inputs.add(readId(in));
    }
    return new RewriteCommitted(partition, output, inputs);
  }

  static void writeState(ByteWriter out, CompactionState state) {
    out.i64(state.generation()).i64(state.cleanOffset()).i64(state.firstTombstone());
    out.u8(state.marks().size());
    state.marks().forEach(mark -> out.i64(mark.offset()).i64(mark.timeMillis()));
    PendingRewrite pending = state.pending();
    out.flag(pending != null);
    if (pending != null) {
      writeRewrite(out, pending);
    }
    writePass(out, state.lastPass());
  }

  static CompactionState readState(ByteReader in) {
    return new CompactionState(
        in.i64(),
        in.i64(),
        in.i64(),
        readMarks(in),
        in.flag() ? readRewrite(in) : null,
        readPass(in));
  }

  private static List<Mark> readMarks(ByteReader in) {
    List<Mark> marks = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      marks.add(new Mark(in.i64(), in.i64()));
    }
    return marks;
  }

  private static void writeRewrite(ByteWriter out, PendingRewrite rewrite) {
    out.i64(rewrite.output().value()).i64(rewrite.first().value()).i64(rewrite.last().value());
    writeOwner(out, rewrite.owner());
    writeReplicas(out, rewrite.targets());
  }

  static PendingRewrite readRewrite(ByteReader in) {
    return new PendingRewrite(readId(in), readId(in), readId(in), readOwner(in), readReplicas(in));
  }

  static void writeAges(ByteWriter out, RecordAges ages) {
    out.i64(ages.oldestMillis()).i64(ages.newestMillis());
  }

  static RecordAges readAges(ByteReader in) {
    return new RecordAges(in.i64(), in.i64());
  }

  private static void writeStep(ByteWriter out, CleanStep step) {
    writePass(out.i64(step.timeMillis()).i64(step.firstTombstone()), step.finished());
  }

  private static CleanStep readStep(ByteReader in) {
    return new CleanStep(in.i64(), in.i64(), readPass(in));
  }

  private static void writePass(ByteWriter out, CompactionState.@Nullable Pass pass) {
    out.flag(pass != null);
    if (pass != null) {
      out.i64(pass.finishedMillis()).i64(pass.durationMillis());
      out.i64(pass.bytesBefore()).i64(pass.bytesAfter());
    }
  }

  private static CompactionState.@Nullable Pass readPass(ByteReader in) {
    return in.flag() ? new CompactionState.Pass(in.i64(), in.i64(), in.i64(), in.i64()) : null;
  }

  private static void writeOwner(ByteWriter out, WriterId owner) {
    out.i32(owner.node().value()).i64(owner.incarnation().value());
  }

  private static WriterId readOwner(ByteReader in) {
    return new WriterId(new NodeId(in.i32()), new ProcessIncarnation(in.i64()));
  }

  private static SegmentId readId(ByteReader in) {
    return new SegmentId(in.i64());
  }
}
