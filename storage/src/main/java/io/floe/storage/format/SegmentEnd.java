package io.floe.storage.format;

/// A batch boundary in a segment.
///
/// @param offset the first offset after the boundary
/// @param position its byte position in the file
/// @param digest the chain digest of all batches before it
public record SegmentEnd(long offset, long position, long digest) {}
