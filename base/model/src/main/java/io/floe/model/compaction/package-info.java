/// The rule for which records compaction keeps. The cleaner and the simulator both run it.
@NullMarked
package io.floe.model.compaction;

import org.jspecify.annotations.NullMarked;
