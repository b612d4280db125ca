package io.floe.model.group;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// The committed offsets of one partition of the offsets topic, or the states in one partition of
/// the share groups' topic, as a restore point keeps them: the keys and values of the records that
/// set them.
///
/// ```
/// deflated  i32 n, n × {i32 length, key, i32 length, value}
/// ```
public final class OffsetsExport {
  @SuppressWarnings("ArrayRecordComponent")
  public record Commit(byte[] key, byte[] value) {}

  private OffsetsExport() {}

  public static byte[] encode(List<Commit> commits) {
    ByteWriter plain = new ByteWriter().i32(commits.size());
    commits.forEach(commit -> plain.bytes(commit.key()).bytes(commit.value()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
      out.write(plain.toBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /// Errors: [MalformedBytes].
  public static List<Commit> decode(byte[] bytes) {
    try (InflaterInputStream plain = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
      ByteReader in = new ByteReader(plain.readAllBytes());
      List<Commit> commits = new ArrayList<>();
      for (int left = in.count(8); left > 0; left--) {
        commits.add(new Commit(in.bytes(), in.bytes()));
      }
      in.end();
      return commits;
    } catch (IOException e) {
      throw new MalformedBytes("exported offsets cannot be inflated: " + e.getMessage(), e);
    }
  }
}
