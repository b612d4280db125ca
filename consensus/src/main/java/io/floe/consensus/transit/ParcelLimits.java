package io.floe.consensus.transit;

/// When a parcel closes, and whether it is uploaded.
///
/// @param lingerNanos the longest wait for more batches
/// @param putTimeoutNanos from the close until the parcel's batches go directly
/// @param sizeBytesMax of a parcel; a larger batch gets one to itself
/// @param putBytes what may be sent between racks for the price of one PUT
/// @param blockBytes the same for the GETs of one block
public record ParcelLimits(
    long lingerNanos, long putTimeoutNanos, int sizeBytesMax, int putBytes, int blockBytes) {

  /// With the sizes that suit AWS's prices.
  public static ParcelLimits of(long lingerNanos, long putTimeoutNanos) {
    return new ParcelLimits(lingerNanos, putTimeoutNanos, 4 << 20, 128 << 10, 32 << 10);
  }

  boolean isWorthUploading(long sizeBytes, int blocks) {
    return sizeBytes >= putBytes + (long) blocks * blockBytes;
  }
}
