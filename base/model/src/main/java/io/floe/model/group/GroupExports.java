package io.floe.model.group;

import java.util.SortedMap;

/// The progress of all groups, as a restore point keeps it. Each value is an [OffsetsExport].
///
/// @param offsets by partition of `__consumer_offsets`
/// @param shareStates by partition of `__share_group_state`
public record GroupExports(
    SortedMap<Integer, byte[]> offsets, SortedMap<Integer, byte[]> shareStates) {}
