/// The group coordinator's logic for offsets in transactions. It is free of I/O and of Kafka's
/// classes, so that the simulator runs it too.
@NullMarked
package io.floe.model.group;

import org.jspecify.annotations.NullMarked;
