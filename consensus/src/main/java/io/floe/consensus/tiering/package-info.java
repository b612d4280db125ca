/// The decisions of tiered storage: uploads, eviction, archives, restore points, sweeps and pins.
///
/// The plans are functions of the metadata. The procedures make their requests one after another,
/// through a [Bucket] and a [TieringHost], and have no other input. A node runs them as jobs; the
/// simulator runs the same classes, and switches between them at every request.
///
/// Source: ADR 57, and `spec/src/main/tla/Tiering.tla`.
@NullMarked
package io.floe.consensus.tiering;

import org.jspecify.annotations.NullMarked;
