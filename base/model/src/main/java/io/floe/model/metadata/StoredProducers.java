package io.floe.model.metadata;

import java.util.Arrays;

/// A producer table in its stored form, as the metadata keeps it for a while: opaque here.
///
/// Thread-safety: immutable.
public final class StoredProducers {
  private final byte[] bytes;

  private StoredProducers(byte[] bytes) {
    this.bytes = bytes;
  }

  public static StoredProducers of(byte[] bytes) {
    return new StoredProducers(bytes.clone());
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  public int sizeBytes() {
    return bytes.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredProducers that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "producers in " + bytes.length + " bytes";
  }
}
