package io.floe.api.group;

import java.util.List;
import java.util.SortedSet;

/// The groups of one coordinator.
///
/// @param offsetsPartitions the partitions of `__consumer_offsets` whose groups these are
public record GroupListing(SortedSet<Integer> offsetsPartitions, List<GroupSummary> groups) {}
