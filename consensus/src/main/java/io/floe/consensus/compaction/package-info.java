/// The decisions of log compaction, without I/O, clocks or threads.
///
/// [PassScope] says what a pass would cover and whether one is due, and [CompactionSchedule] which
/// partition is next. [CompactionPass] runs one pass in the steps of a [CompactionPlan].
/// [RewriteOwner] and [RewriteTarget] replace segments by a new one, and know nothing of cleaning.
@NullMarked
package io.floe.consensus.compaction;

import org.jspecify.annotations.NullMarked;
