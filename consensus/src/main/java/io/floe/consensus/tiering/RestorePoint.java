package io.floe.consensus.tiering;

import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// All that a restore needs besides the objects of the segments. The password verifiers make it
/// secret. A pin is a copy of one.
///
/// ```
/// payload  text cluster id, i64 number, i64 taken at, i64 interval, i32 n, n × i64 retained number,
///          i32 n, n × text partition that is behind, i32 n, n × {i32 partition, i32 length, offsets},
///          i64 index, i64 term, i32 length, metadata
/// ```
///
/// @param takenMillis it has what was committed before this time, since 1970
/// @param retained the numbers of the points that are retained, including this one
/// @param behind the partitions, as `TOPIC-INDEX`, that lack some of that
/// @param offsets committed group offsets, by partition of the offsets topic
/// @param metadata as [MetadataCopy#encodeState] gives it
public record RestorePoint(
    String clusterId,
    long number,
    long takenMillis,
    long intervalMillis,
    List<Long> retained,
    List<String> behind,
    SortedMap<Integer, byte[]> offsets,
    long index,
    long term,
    @SuppressWarnings("ArrayRecordComponent") byte[] metadata) {
  private static final FileEnvelope FILE = new FileEnvelope("restore point", "FLOERSTP", 1);

  public byte[] encode() {
    ByteWriter out =
        new ByteWriter().text(clusterId).i64(number).i64(takenMillis).i64(intervalMillis);
    out.i32(retained.size());
    retained.forEach(out::i64);
    out.i32(behind.size());
    behind.forEach(out::text);
    out.i32(offsets.size());
    offsets.forEach((partition, bytes) -> out.i32(partition).bytes(bytes));
    return FILE.wrap(out.i64(index).i64(term).bytes(metadata).toBytes());
  }

  /// Reads a point or a pin.
  public static RestorePoint read(Bucket bucket, String key, long sizeBytes)
      throws TieringException {
    try {
      return decode(FILE.unwrap(bucket.get(key, Math.toIntExact(sizeBytes))));
    } catch (MalformedBytes | ArithmeticException e) {
      throw new TieringException("object " + key + ": " + e.getMessage(), true, e);
    }
  }

  private static RestorePoint decode(ByteReader in) {
    String clusterId = in.text();
    long number = in.i64();
    long taken = in.i64();
    long interval = in.i64();
    List<Long> retained = new ArrayList<>();
    for (int left = in.count(Long.BYTES); left > 0; left--) {
      retained.add(in.i64());
    }
    List<String> behind = new ArrayList<>();
    for (int left = in.count(2); left > 0; left--) {
      behind.add(in.text());
    }
    SortedMap<Integer, byte[]> offsets = new TreeMap<>();
    for (int left = in.count(8); left > 0; left--) {
      offsets.put(in.i32(), in.bytes());
    }
    RestorePoint point =
        new RestorePoint(
            clusterId,
            number,
            taken,
            interval,
            retained,
            behind,
            offsets,
            in.i64(),
            in.i64(),
            in.bytes());
    in.end();
    return point;
  }

  /// Decodes the metadata, on each call.
  public MetadataCopy copy() throws TieringException {
    try {
      return MetadataCopy.decode(index, term, Membership.NONE, metadata);
    } catch (MalformedBytes e) {
      throw new TieringException("restore point " + number + ": " + e.getMessage(), false, e);
    }
  }
}
