/// Copies a source's topics, settings, group offsets and ACLs, one pass at a time.
@NullMarked
package io.floe.mirror.sync;

import org.jspecify.annotations.NullMarked;
