package io.floe.consensus.metadata.core;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.Formats;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The versions of commands and snapshot chunks, each with the feature level from which every node
/// reads it. A value is written in the lowest version that can hold it, so that an older release
/// reads the log until the cluster uses something that it lacks.
///
/// As a function, a version is the rule "always this version" of a [VersionedUnion].
enum MetadataVersion implements Function<Object, MetadataVersion> {
  V1(1, FeatureLevel.INITIAL),
  V2(2, FeatureLevel.INITIAL),
  V3(3, FeatureLevel.INITIAL),
  V4(4, FeatureLevel.INITIAL),
  V5(5, FeatureLevel.INITIAL),
  V6(6, FeatureLevel.INITIAL),
  V7(7, FeatureLevel.TOPIC_SETTINGS),
  V8(8, FeatureLevel.SECURITY),
  V9(9, FeatureLevel.COMPACTION),
  V10(10, FeatureLevel.CLUSTER_SETTINGS),
  V11(11, FeatureLevel.TIERING),
  V12(12, FeatureLevel.SCHEMAS),
  V13(13, FeatureLevel.MIRRORS),
  V14(14, FeatureLevel.RELEASE_0_4);

  private static final int NEWEST = values().length;

  private final int number;
  private final FeatureLevel level;

  MetadataVersion(int number, FeatureLevel level) {
    this.number = number;
    this.level = level;
  }

  /// Reads the version that the bytes begin with, and returns a reader of the rest.
  ///
  /// Errors: [MalformedBytes], caused by [UnsupportedLevel] for a version of a later release.
  static ByteReader reader(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.readVersion();
    if (version < 1) {
      throw new MalformedBytes("metadata of format version " + version);
    }
    if (version > NEWEST) {
      throw new MalformedBytes(
          "metadata of format version " + version + "; this program reads versions 1 to " + NEWEST,
          UnsupportedLevel.ofFormat(version));
    }
    return in;
  }

  /// A writer that has written this version.
  ByteWriter writer() {
    return new ByteWriter().writeVersion(number);
  }

  /// A field that this version added. Earlier versions mean the value `before`.
  <T> Format<T> added(Format<T> field, @Nullable T before) {
    return Formats.since(number, field, before);
  }

  int number() {
    return number;
  }

  FeatureLevel level() {
    return level;
  }

  boolean isAtLeast(MetadataVersion other) {
    return number >= other.number;
  }

  MetadataVersion max(MetadataVersion other) {
    return isAtLeast(other) ? this : other;
  }

  @Override
  public MetadataVersion apply(Object value) {
    return this;
  }
}
