package io.floe.storage.remote;

/// One block of a [SegmentObject].
///
/// @param limitOffset where the next block begins, or the segment ends. The batches end earlier if
///   damage follows them
record Block(
    long baseOffset,
    long limitOffset,
    long position,
    int sizeBytes,
    long digestBefore,
    long digest) {}
