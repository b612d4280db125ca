package io.floe.embedded;

/// How an [EmbeddedLog] works.
///
/// @param sync when appends return, unless a topic is asked for another way. Only a log with
///   [Sync#WRITTEN] can do with less than a sync for what it reports
/// @param segmentBytes a topic's file is closed and the next one begun after so many bytes;
///   deleting old records frees whole files
/// @param batchBytesMax largest batch
public record EmbeddedSettings(Sync sync, int segmentBytes, int batchBytesMax) {
  /// Synced appends, files of 64 MiB, batches of 16 MiB.
  public static final EmbeddedSettings DEFAULT =
      new EmbeddedSettings(Sync.EACH, 64 << 20, 16 << 20);

  public EmbeddedSettings {
    if (segmentBytes < 1 << 10 || batchBytesMax < 1 << 10 || batchBytesMax > 48 << 20) {
      throw new IllegalArgumentException(
          "segmentBytes "
              + segmentBytes
              + " and batchBytesMax "
              + batchBytesMax
              + " must be at least 1 KiB, the latter at most 48 MiB");
    }
  }

  public EmbeddedSettings withSync(Sync other) {
    return new EmbeddedSettings(other, segmentBytes, batchBytesMax);
  }

  public EmbeddedSettings withSegmentBytes(int bytes) {
    return new EmbeddedSettings(sync, bytes, batchBytesMax);
  }
}
