package io.floe.api.admin;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;

/// A copy of a cluster's metadata: topics, configs, nodes, segment chains, users, ACLs and quotas.
/// It contains neither records nor committed consumer offsets. The password verifiers make it
/// secret.
///
/// ```
/// payload  text cluster id, i64 taken at, i64 index, i64 term, i32 topics, i32 partitions,
///          i32 segments, i32 length, state
/// ```
///
/// @param takenAtMillis by the clock of the node that took it, since 1970
/// @param index of the last metadata log entry that it contains
/// @param term of that entry
/// @param state a snapshot of the metadata log, which carries its own format version
public record MetadataBackup(
    String clusterId,
    long takenAtMillis,
    long index,
    long term,
    int topics,
    int partitions,
    int segments,
    @SuppressWarnings("ArrayRecordComponent") byte[] state) {
  private static final FileEnvelope FILE = new FileEnvelope("metadata backup", "FLOEBKUP", 1);

  /// The contents of a backup file.
  public byte[] encode() {
    ByteWriter out = new ByteWriter().text(clusterId).i64(takenAtMillis).i64(index).i64(term);
    return FILE.wrap(out.i32(topics).i32(partitions).i32(segments).bytes(state).toBytes());
  }

  /// Errors: [io.floe.model.bytes.MalformedBytes] for a file that is damaged, of another kind or of
  /// an unknown version.
  public static MetadataBackup decode(byte[] file) {
    ByteReader in = FILE.unwrap(file);
    MetadataBackup backup =
        new MetadataBackup(
            in.text(), in.i64(), in.i64(), in.i64(), in.i32(), in.i32(), in.i32(), in.bytes());
    in.end();
    return backup;
  }
}
