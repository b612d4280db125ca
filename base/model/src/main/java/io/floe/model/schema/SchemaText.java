package io.floe.model.schema;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// The text of a schema, compressed with zlib.
///
/// Thread-safety: immutable.
public final class SchemaText {
  private final byte[] compressed;

  private SchemaText(byte[] compressed) {
    this.compressed = compressed;
  }

  public static SchemaText of(String text) {
    Deflater deflater = new Deflater();
    try {
      deflater.setInput(text.getBytes(StandardCharsets.UTF_8));
      deflater.finish();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      byte[] buffer = new byte[4096];
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
      return new SchemaText(out.toByteArray());
    } finally {
      deflater.end();
    }
  }

  /// The reverse of [#compressed].
  public static SchemaText ofCompressed(byte[] bytes) {
    return new SchemaText(bytes.clone());
  }

  public byte[] compressed() {
    return compressed.clone();
  }

  public int sizeBytes() {
    return compressed.length;
  }

  public String text() {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SchemaText text && Arrays.equals(compressed, text.compressed);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(compressed);
  }
}
