package io.floe.storage;

/// One directory of a store, for reports.
///
/// @param store the part of the store that lies in this directory; use it only to read
/// @param isCordoned whether it gets no new segments
public record StoreDisk(SegmentStore store, boolean isCordoned) {}
