package io.floe.storage;

/// What the writes of a store's directory met in a recent half minute.
///
/// @param queuedShare the part of that time, from 0 to 1, in which writes queued for a volume or
///   appends for write-back
/// @param bytesPerSecond what was written while they did
/// @param operationsPerSecond the writes and syncs meanwhile, without the file system's own
public record VolumeLoad(double queuedShare, long bytesPerSecond, long operationsPerSecond) {
  public static final VolumeLoad NONE = new VolumeLoad(0, 0, 0);
}
