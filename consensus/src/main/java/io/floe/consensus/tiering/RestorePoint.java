package io.floe.consensus.tiering;

import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.group.GroupExports;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All that a restore needs besides the objects of the segments. The password verifiers make it
/// secret. A pin is a copy of one in version 1.
///
/// ```
/// payload  text cluster id, i64 number, i64 taken at, i64 interval, i32 n, n × i64 retained number,
///          i32 n, n × text partition that is behind, i32 n, n × {i32 partition, i32 length, offsets},
///          i64 index, i64 term, i32 length, metadata
/// since 2  i32 n, n × {i32 partition, i32 length, share states}, u8 secured
/// ```
///
/// @param takenMillis it has what was committed before this time, since 1970
/// @param retained the numbers of the points that are retained, including this one
/// @param behind the partitions, as `TOPIC-INDEX`, that lack some of that
/// @param offsets committed group offsets, by partition of the offsets topic
/// @param metadata as [MetadataCopy#encodeState] gives it
/// @param extension null in version 1, which is written below feature level 11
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
    @SuppressWarnings("ArrayRecordComponent") byte[] metadata,
    @Nullable Extension extension) {
  private static final FileEnvelope VERSION_1 = new FileEnvelope("restore point", "FLOERSTP", 1);
  private static final FileEnvelope VERSION_2 = new FileEnvelope("restore point", "FLOERSTP", 2);

  /// What version 2 adds.
  ///
  /// @param shareStates the states of share partitions, by partition of their topic
  /// @param isSecured whether the node that wrote the point required logins or enforced ACLs
  public record Extension(SortedMap<Integer, byte[]> shareStates, boolean isSecured) {}

  public GroupExports groups() {
    return new GroupExports(offsets, extension == null ? new TreeMap<>() : extension.shareStates());
  }

  public byte[] encode() {
    if (extension == null) {
      return encodePin();
    }
    ByteWriter out = write(common(), extension.shareStates());
    return VERSION_2.wrap(out.u8(extension.isSecured() ? 1 : 0).toBytes());
  }

  /// A pin is read by the sweeps of other clusters, which may run an older release.
  byte[] encodePin() {
    return VERSION_1.wrap(common().toBytes());
  }

  private ByteWriter common() {
    ByteWriter out =
        new ByteWriter().text(clusterId).i64(number).i64(takenMillis).i64(intervalMillis);
    out.i32(retained.size());
    retained.forEach(out::i64);
    out.i32(behind.size());
    behind.forEach(out::text);
    return write(out, offsets).i64(index).i64(term).bytes(metadata);
  }

  private static ByteWriter write(ByteWriter out, SortedMap<Integer, byte[]> exports) {
    out.i32(exports.size());
    exports.forEach((partition, bytes) -> out.i32(partition).bytes(bytes));
    return out;
  }

  private static SortedMap<Integer, byte[]> readExports(ByteReader in) {
    SortedMap<Integer, byte[]> exports = new TreeMap<>();
    for (int left = in.count(8); left > 0; left--) {
      exports.put(in.i32(), in.bytes());
    }
    return exports;
  }

  /// Reads a point or a pin.
  public static RestorePoint read(Bucket bucket, String key, long sizeBytes)
      throws TieringException {
    try {
      return decode(bucket.get(key, Math.toIntExact(sizeBytes)));
    } catch (MalformedBytes | ArithmeticException e) {
      throw new TieringException("object " + key + ": " + e.getMessage(), true, e);
    }
  }

  static RestorePoint decode(byte[] file) {
    boolean isExtended =
        file.length > FileEnvelope.MAGIC_BYTES
            && file[FileEnvelope.MAGIC_BYTES] != VERSION_1.version();
    ByteReader in = (isExtended ? VERSION_2 : VERSION_1).unwrap(file);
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
    RestorePoint point =
        new RestorePoint(
            clusterId,
            number,
            taken,
            interval,
            retained,
            behind,
            readExports(in),
            in.i64(),
            in.i64(),
            in.bytes(),
            isExtended ? new Extension(readExports(in), in.u8() != 0) : null);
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
