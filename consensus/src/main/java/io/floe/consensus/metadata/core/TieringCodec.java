package io.floe.consensus.metadata.core;

import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.pcollections.TreePSet;

/// The stored forms of tiered storage, which belong to version 11.
///
/// ```
///   type  command           fields
///   31    CommitRewrite     as before, then partition, remote
///   36    CommitUploads     i32 n, n × {partition, remote}
///   37    Evict             i32 n, n × {partition, key}
///   38    MarkObjects       as 37, u8 isDamaged
///   39    Archive           partition, key, i32 entries, entry
///   40    BeginPoint        i64 number, i64 token
///   41    CommitPoint       point, i64 listed version, i32 kept
///   42    BeginSweep        i64 number, i64 time
///   43    Retire            text cluster id
///
///   type  event             fields
///   36    RemoteSet         partition, remote
///   37    Evicted           partition, i64 segment
///   38    PrefixArchived    partition, i32 entries, entry
///   39    UploadsDiscarded  partition
///   40    StateSet          state
///
///   key     text cluster id, i64 segment, i64 sweep, i64 nonce
///   remote  key, i64 size, i64 largest timestamp, i64 written, u8 isDamaged, then
///           u8 0, i64 digest, i32 footer bytes, i64 stable offset, i64 version; or
///           u8 height, i32 page bytes, i64 segments, i64 oldest, i64 first end offset
///   entry   segment record, remote
///   point   i64 number, i64 token, i64 taken, i32 size, i32 behind
///   state   i64 sweep, i64 its time, i64 begun point, i64 token, i64 listed version,
///           i32 n, n × point, twice {i32 n, n × text}: ancestors and retired clusters
/// ```
public final class TieringCodec {
  private TieringCodec() {}

  static void writeCommand(ByteWriter out, TieringCommand command) {
    switch (command) {
      case TieringCommand.CommitUploads c -> {
        out.u8(36).i32(c.objects().size());
        c.objects().forEach(object -> writeWhole(out, object));
      }
      case TieringCommand.Evict c -> writeKeys(out.u8(37), c.objects());
      case TieringCommand.MarkObjects c -> {
        writeKeys(out.u8(38), c.objects());
        out.flag(c.isDamaged());
      }
      case TieringCommand.Archive c -> {
        MetadataCodec.writePartition(out.u8(39), c.first().partition());
        writeKey(out, c.first());
        writeEntry(out.i32(c.entries()), c.archive());
      }
      case TieringCommand.BeginPoint c -> out.u8(40).i64(c.number()).i64(c.token());
      case TieringCommand.CommitPoint c -> {
        writePoint(out.u8(41), c.point());
        out.i64(c.listedVersion()).i32(c.kept());
      }
      case TieringCommand.BeginSweep c -> out.u8(42).i64(c.number()).i64(c.timeMillis());
      case TieringCommand.Retire c -> out.u8(43).text(c.clusterId());
    }
  }

  static TieringCommand readCommand(ByteReader in, int type) {
    return switch (type) {
      case 36 -> new TieringCommand.CommitUploads(list(in, () -> readUploaded(in)));
      case 37 -> new TieringCommand.Evict(readKeys(in));
      case 38 -> new TieringCommand.MarkObjects(readKeys(in), in.flag());
      case 39 -> {
        PartitionId partition = MetadataCodec.readPartition(in);
        yield new TieringCommand.Archive(
            readKey(in, partition), in.i32(), readEntry(in, partition));
      }
      case 40 -> new TieringCommand.BeginPoint(in.i64(), in.i64());
      case 41 -> new TieringCommand.CommitPoint(readPoint(in), in.i64(), in.i32());
      case 42 -> new TieringCommand.BeginSweep(in.i64(), in.i64());
      default -> new TieringCommand.Retire(in.text());
    };
  }

  static void writeEvent(ByteWriter out, TieringEvent event) {
    switch (event) {
      case TieringEvent.RemoteSet e -> writeWhole(out.u8(36), e.remote());
      case TieringEvent.Evicted e -> {
        MetadataCodec.writePartition(out.u8(37), e.partition());
        out.i64(e.segment().value());
      }
      case TieringEvent.PrefixArchived e -> {
        MetadataCodec.writePartition(out.u8(38), e.partition());
        writeEntry(out.i32(e.entries()), e.archive());
      }
      case TieringEvent.UploadsDiscarded e ->
          MetadataCodec.writePartition(out.u8(39), e.partition());
      case TieringEvent.StateSet e -> writeState(out.u8(40), e.state());
    }
  }

  static TieringEvent readEvent(ByteReader in, int type) {
    if (type == 40) {
      return new TieringEvent.StateSet(readState(in));
    }
    PartitionId partition = MetadataCodec.readPartition(in);
    return switch (type) {
      case 36 -> new TieringEvent.RemoteSet(readRemote(in, partition));
      case 37 -> new TieringEvent.Evicted(partition, new SegmentId(in.i64()));
      case 38 -> new TieringEvent.PrefixArchived(partition, in.i32(), readEntry(in, partition));
      default -> new TieringEvent.UploadsDiscarded(partition);
    };
  }

  private static <T> List<T> list(ByteReader in, Supplier<T> item) {
    List<T> items = new ArrayList<>();
    for (int left = in.count(2); left > 0; left--) {
      items.add(item.get());
    }
    return items;
  }

  private static void writeKeys(ByteWriter out, List<ObjectKey> keys) {
    out.i32(keys.size());
    for (ObjectKey key : keys) {
      MetadataCodec.writePartition(out, key.partition());
      writeKey(out, key);
    }
  }

  private static List<ObjectKey> readKeys(ByteReader in) {
    return list(in, () -> readKey(in, MetadataCodec.readPartition(in)));
  }

  private static void writeKey(ByteWriter out, ObjectKey key) {
    out.text(key.clusterId()).i64(key.segment().value()).i64(key.sweep()).i64(key.nonce());
  }

  private static ObjectKey readKey(ByteReader in, PartitionId partition) {
    // Half a million entries share a few ids.
    return new ObjectKey(
        in.text().intern(), partition, new SegmentId(in.i64()), in.i64(), in.i64());
  }

  static void writeWhole(ByteWriter out, RemoteSegment remote) {
    MetadataCodec.writePartition(out, remote.key().partition());
    writeRemote(out, remote);
  }

  static RemoteSegment.Uploaded readUploaded(ByteReader in) {
    if (readRemote(in, MetadataCodec.readPartition(in)) instanceof RemoteSegment.Uploaded object) {
      return object;
    }
    throw new MalformedBytes("an archive in the place of a segment's object");
  }

  /// Leaves out the partition.
  public static void writeRemote(ByteWriter out, RemoteSegment remote) {
    writeKey(out, remote.key());
    out.i64(remote.sizeBytes())
        .i64(remote.maxTimestamp())
        .i64(remote.writtenMillis())
        .flag(remote.isDamaged());
    switch (remote) {
      case RemoteSegment.Uploaded r ->
          out.u8(0).i64(r.digest()).i32(r.footerBytes()).i64(r.stableOffset()).i64(r.version());
      case RemoteSegment.Archived r ->
          out.u8(r.height())
              .i32(r.pageBytes())
              .i64(r.segments())
              .i64(r.oldestMillis())
              .i64(r.firstEndOffset());
    }
  }

  public static RemoteSegment readRemote(ByteReader in, PartitionId partition) {
    ObjectKey key = readKey(in, partition);
    long size = in.i64();
    long maxTimestamp = in.i64();
    long written = in.i64();
    boolean isDamaged = in.flag();
    int height = in.u8();
    return height == 0
        ? new RemoteSegment.Uploaded(
            key, in.i64(), size, in.i32(), maxTimestamp, written, in.i64(), in.i64(), isDamaged)
        : new RemoteSegment.Archived(
            key,
            in.i32(),
            height,
            in.i64(),
            size,
            maxTimestamp,
            written,
            in.i64(),
            in.i64(),
            isDamaged);
  }

  private static void writeEntry(ByteWriter out, SegmentRecord entry) {
    MetadataCodec.writeSegment(out, entry);
    writeRemote(out, Objects.requireNonNull(entry.remote()));
  }

  private static SegmentRecord readEntry(ByteReader in, PartitionId partition) {
    return withRemote(MetadataCodec.readSegment(in), readRemote(in, partition));
  }

  static SegmentRecord withRemote(SegmentRecord segment, RemoteSegment remote) {
    if (!segment.isSealed()) {
      throw new MalformedBytes("segment " + segment.id() + " has an object, but is not sealed");
    }
    return segment.withState(segment.sealed().withRemote(remote));
  }

  private static void writePoint(ByteWriter out, TieringState.Point point) {
    out.i64(point.number())
        .i64(point.token())
        .i64(point.takenMillis())
        .i32(point.sizeBytes())
        .i32(point.behind());
  }

  private static TieringState.Point readPoint(ByteReader in) {
    return new TieringState.Point(in.i64(), in.i64(), in.i64(), in.i32(), in.i32());
  }

  static void writeState(ByteWriter out, TieringState state) {
    out.i64(state.sweep()).i64(state.sweepMillis()).i64(state.begunPoint()).i64(state.token());
    out.i64(state.listedVersion()).i32(state.points().size());
    state.points().forEach(point -> writePoint(out, point));
    out.i32(state.ancestors().size());
    state.ancestors().forEach(out::text);
    out.i32(state.retired().size());
    state.retired().forEach(out::text);
  }

  static TieringState readState(ByteReader in) {
    return new TieringState(
        in.i64(),
        in.i64(),
        in.i64(),
        in.i64(),
        in.i64(),
        list(in, () -> readPoint(in)),
        TreePSet.from(list(in, in::text)),
        TreePSet.from(list(in, in::text)));
  }
}
