/// The transaction coordinators, for clients and for the partitions that take part.
@NullMarked
package io.floe.api.transaction;

import org.jspecify.annotations.NullMarked;
