/// The source cluster, as its admin API shows it. Nothing here writes to it.
@NullMarked
package io.floe.mirror.source;

import org.jspecify.annotations.NullMarked;
