/// The decisions of share groups, which the nodes and the simulator both run.
@NullMarked
package io.floe.model.share;

import org.jspecify.annotations.NullMarked;
