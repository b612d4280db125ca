/// The cleaning engine of log compaction. Start at [io.floe.storage.compaction.Cleaner].
@NullMarked
package io.floe.storage.compaction;

import org.jspecify.annotations.NullMarked;
