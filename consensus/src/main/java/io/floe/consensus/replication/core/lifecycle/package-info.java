/// The pure cores around a segment writer: when it starts, admits appends, rolls and gives up.
@NullMarked
package io.floe.consensus.replication.core.lifecycle;

import org.jspecify.annotations.NullMarked;
