package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCodec;
import io.floe.model.NodeId;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The stored form of an archive's index page: chain entries in offset order, without their writers
/// and replicas.
///
/// ```
/// payload  i64 nonce of the page's key, i32 n, n × entry
/// entry    i64 id, i32 epoch, i64 base offset, i64 end offset, i64 digest, u8 isDamaged,
///          u8 isRewritten, and if so i64 oldest and i64 newest age, remote (see TieringCodec)
/// ```
public final class IndexPage {
  private static final FileEnvelope FILE = new FileEnvelope("index page", "FLOEPAGE", 1);

  /// A record needs a writer and a replica, and those of an archived segment mean nothing.
  private static final WriterId NO_WRITER = new WriterId(new NodeId(0), new ProcessIncarnation(1));

  private static final List<ReplicaId> NO_REPLICAS =
      List.of(new ReplicaId(new NodeId(0), new StoreIncarnation(0)));

  private IndexPage() {}

  static byte[] encode(ObjectKey key, List<SegmentRecord> entries) {
    ByteWriter out = new ByteWriter().i64(key.nonce()).i32(entries.size());
    for (SegmentRecord entry : entries) {
      SegmentState.Sealed sealed = entry.sealed();
      RecordAges ages = entry.rewritten();
      out.i64(entry.id().value()).i32(entry.epoch()).i64(entry.baseOffset());
      out.i64(sealed.endOffset()).i64(sealed.digest()).flag(sealed.damaged()).flag(ages != null);
      if (ages != null) {
        out.i64(ages.oldestMillis()).i64(ages.newestMillis());
      }
      TieringCodec.writeRemote(out, Objects.requireNonNull(sealed.remote()));
    }
    return FILE.wrap(out.toBytes());
  }

  /// The entries of an archive's page.
  public static List<SegmentRecord> read(Bucket bucket, RemoteSegment.Archived archive)
      throws TieringException {
    ObjectKey key = archive.key();
    byte[] bytes = bucket.get(key.toString(), archive.pageBytes());
    try {
      ByteReader in = FILE.unwrap(bytes);
      if (in.i64() != key.nonce()) {
        throw new MalformedBytes("it is another page");
      }
      List<SegmentRecord> entries = new ArrayList<>();
      for (int left = in.count(1); left > 0; left--) {
        entries.add(readEntry(in, key.partition()));
      }
      in.end();
      return entries;
    } catch (MalformedBytes e) {
      throw new TieringException("object " + key + ": " + e.getMessage(), true, e);
    }
  }

  private static SegmentRecord readEntry(ByteReader in, PartitionId partition) {
    SegmentId id = new SegmentId(in.i64());
    int epoch = in.i32();
    long base = in.i64();
    SegmentState.Sealed sealed = new SegmentState.Sealed(in.i64(), in.i64(), List.of(), in.flag());
    RecordAges ages = in.flag() ? new RecordAges(in.i64(), in.i64()) : null;
    return new SegmentRecord(
        id,
        epoch,
        base,
        NO_WRITER,
        NO_REPLICAS,
        1,
        sealed.withRemote(TieringCodec.readRemote(in, partition)),
        ages);
  }

  /// The archive that stands for a page's entries.
  static SegmentRecord summary(ObjectKey key, int pageBytes, List<SegmentRecord> entries) {
    long segments = 0;
    long sizeBytes = 0;
    long maxTimestamp = -1;
    long written = Long.MIN_VALUE;
    long oldest = Long.MAX_VALUE;
    boolean hasDamagedRange = false;
    for (SegmentRecord entry : entries) {
      RemoteSegment remote = Objects.requireNonNull(entry.remote());
      segments += remote.segments();
      sizeBytes += remote.sizeBytes();
      maxTimestamp = Math.max(maxTimestamp, remote.maxTimestamp());
      written = Math.max(written, remote.writtenMillis());
      oldest = Math.min(oldest, oldestMillis(entry, remote));
      hasDamagedRange |= entry.sealed().damaged();
    }
    SegmentRecord first = entries.getFirst();
    SegmentRecord last = entries.getLast();
    RemoteSegment.Archived below =
        first.remote() instanceof RemoteSegment.Archived archived ? archived : null;
    RemoteSegment remote =
        new RemoteSegment.Archived(
            key,
            pageBytes,
            below == null ? 1 : below.height() + 1,
            segments,
            sizeBytes,
            maxTimestamp,
            written,
            oldest,
            below == null ? first.sealed().endOffset() : below.firstEndOffset(),
            false);
    SegmentState state =
        new SegmentState.Sealed(
            last.sealed().endOffset(),
            last.sealed().digest(),
            List.of(),
            hasDamagedRange,
            0,
            remote);
    return new SegmentRecord(
        last.id(), first.epoch(), first.baseOffset(), NO_WRITER, NO_REPLICAS, 1, state);
  }

  private static long oldestMillis(SegmentRecord entry, RemoteSegment remote) {
    if (remote instanceof RemoteSegment.Archived archived) {
      return archived.oldestMillis();
    }
    RecordAges ages = entry.rewritten();
    if (ages != null) {
      return ages.newestMillis();
    }
    return remote.maxTimestamp() < 0
        ? remote.writtenMillis()
        : Math.min(remote.maxTimestamp(), remote.writtenMillis());
  }
}
