/// Verifies sealed segments in the background.
@NullMarked
package io.floe.storage.scrub;

import org.jspecify.annotations.NullMarked;
