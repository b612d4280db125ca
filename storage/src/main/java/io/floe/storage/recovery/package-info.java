/// Startup recovery and the state that it relies on: checkpoints, fences and damage marks.
@NullMarked
package io.floe.storage.recovery;

import org.jspecify.annotations.NullMarked;
