/// The values that transaction coordinators, partitions and readers exchange.
@NullMarked
package io.floe.model.transaction;

import org.jspecify.annotations.NullMarked;
