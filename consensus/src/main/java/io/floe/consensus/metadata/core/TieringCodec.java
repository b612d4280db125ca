package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFormats.SEGMENT_RECORD;
import static io.floe.consensus.metadata.core.MetadataFormats.sortedSet;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import java.util.Objects;

/// The formats of tiered storage, which commands, snapshots and index pages share. Snapshots and
/// pages hold many objects of one partition, so the partition is stored apart from them.
///
/// ```
///   key     text cluster id, i64 segment, i64 sweep, i64 nonce
///   remote  key, i64 size, i64 largest timestamp, i64 written, u8 isDamaged, then
///           u8 0, i64 digest, i32 footer bytes, i64 stable offset, i64 version; or
///           u8 height, i32 page bytes, i64 segments, i64 oldest, i64 first end offset
///   entry   segment record, remote
/// ```
public final class TieringCodec {
  static final Format<ObjectKey> OBJECT_KEY =
      Format.of(
          ObjectKey.class,
          PARTITION.bytesMin() + 26,
          (out, key) -> writeKey(PARTITION.write(out, key.partition()), key),
          in -> readKey(in, PARTITION.read(in)));

  static final Format<RemoteSegment> REMOTE =
      Format.of(
          RemoteSegment.class,
          OBJECT_KEY.bytesMin() + 54,
          (out, remote) -> writeRemote(PARTITION.write(out, remote.key().partition()), remote),
          in -> readRemote(in, PARTITION.read(in)));

  static final Format<RemoteSegment.Uploaded> UPLOADED =
      REMOTE.as(RemoteSegment.Uploaded.class, TieringCodec::uploaded, object -> object);

  static final Format<TieringCommand.Archive> ARCHIVE =
      Format.of(
          TieringCommand.Archive.class,
          OBJECT_KEY.bytesMin() + 4 + SEGMENT_RECORD.bytesMin(),
          (out, c) -> writeEntry(OBJECT_KEY.write(out, c.first()).i32(c.entries()), c.archive()),
          in -> {
            ObjectKey first = OBJECT_KEY.read(in);
            return new TieringCommand.Archive(first, in.i32(), readEntry(in, first.partition()));
          });

  static final Format<TieringState.Point> POINT =
      record(TieringState.Point.class, I64, I64, I64, I32, I32);

  static final Format<TieringState> STATE =
      record(
          TieringState.class,
          I64,
          I64,
          I64,
          I64,
          I64,
          list(I32, POINT),
          sortedSet(TEXT),
          sortedSet(TEXT));

  private TieringCodec() {}

  private static void writeKey(ByteWriter out, ObjectKey key) {
    out.text(key.clusterId()).i64(key.segment().value()).i64(key.sweep()).i64(key.nonce());
  }

  private static ObjectKey readKey(ByteReader in, PartitionId partition) {
    // Half a million entries share a few ids.
    return new ObjectKey(
        in.text().intern(), partition, new SegmentId(in.i64()), in.i64(), in.i64());
  }

  private static RemoteSegment.Uploaded uploaded(RemoteSegment remote) {
    if (remote instanceof RemoteSegment.Uploaded object) {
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
    SEGMENT_RECORD.write(out, entry);
    writeRemote(out, Objects.requireNonNull(entry.remote()));
  }

  private static SegmentRecord readEntry(ByteReader in, PartitionId partition) {
    return withRemote(SEGMENT_RECORD.read(in), readRemote(in, partition));
  }

  static SegmentRecord withRemote(SegmentRecord segment, RemoteSegment remote) {
    if (!segment.isSealed()) {
      throw new MalformedBytes("segment " + segment.id() + " has an object, but is not sealed");
    }
    return segment.withState(segment.sealed().withRemote(remote));
  }
}
