package io.floe.model.metadata;

import io.floe.model.ObjectKey;

/// What the object store holds of a sealed chain entry.
///
/// Units: times in milliseconds since 1970.
public sealed interface RemoteSegment {
  ObjectKey key();

  /// Of the batches.
  long sizeBytes();

  /// Of the records; -1 if none has one.
  long maxTimestamp();

  /// A time by which all records had been written.
  long writtenMillis();

  /// Whether a check found an object missing or corrupt.
  boolean isDamaged();

  /// The number of segments.
  long segments();

  /// The size of the object at [#key()].
  long objectBytes();

  RemoteSegment withDamage(boolean isDamaged);

  /// One segment in one object.
  ///
  /// @param digest of the batches in the object
  /// @param stableOffset where the oldest transaction begins that is open at the segment's end, or
  ///   else that end
  /// @param version a version of the metadata from which on it is listed; 0 before its commit
  record Uploaded(
      ObjectKey key,
      long digest,
      long sizeBytes,
      int footerBytes,
      long maxTimestamp,
      long writtenMillis,
      long stableOffset,
      long version,
      boolean isDamaged)
      implements RemoteSegment {
    @Override
    public long segments() {
      return 1;
    }

    @Override
    public long objectBytes() {
      return sizeBytes + footerBytes;
    }

    @Override
    public Uploaded withDamage(boolean damaged) {
      return new Uploaded(
          key,
          digest,
          sizeBytes,
          footerBytes,
          maxTimestamp,
          writtenMillis,
          stableOffset,
          version,
          damaged);
    }

    public Uploaded committedAt(long at) {
      return new Uploaded(
          key,
          digest,
          sizeBytes,
          footerBytes,
          maxTimestamp,
          writtenMillis,
          stableOffset,
          at,
          isDamaged);
    }
  }

  /// Many evicted segments, which an index page lists. A page's entries are segments if its height
  /// is 1, and otherwise further archives.
  ///
  /// @param oldestMillis no segment in it is older by timestamp or by write time
  /// @param firstEndOffset where its first segment ends
  record Archived(
      ObjectKey key,
      int pageBytes,
      int height,
      long segments,
      long sizeBytes,
      long maxTimestamp,
      long writtenMillis,
      long oldestMillis,
      long firstEndOffset,
      boolean isDamaged)
      implements RemoteSegment {
    @Override
    public long objectBytes() {
      return pageBytes;
    }

    @Override
    public Archived withDamage(boolean damaged) {
      return new Archived(
          key,
          pageBytes,
          height,
          segments,
          sizeBytes,
          maxTimestamp,
          writtenMillis,
          oldestMillis,
          firstEndOffset,
          damaged);
    }
  }
}
