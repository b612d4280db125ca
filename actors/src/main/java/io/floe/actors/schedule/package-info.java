/// Delivers the scheduled records of the partitions that this node leads.
@NullMarked
package io.floe.actors.schedule;

import org.jspecify.annotations.NullMarked;
