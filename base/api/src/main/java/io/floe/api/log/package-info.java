/// Appending to and reading from partitions.
@NullMarked
package io.floe.api.log;

import org.jspecify.annotations.NullMarked;
