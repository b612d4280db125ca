/// What nodes send each other about compaction.
@NullMarked
package io.floe.actors.compaction.message;

import org.jspecify.annotations.NullMarked;
