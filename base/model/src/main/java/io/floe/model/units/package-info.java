/// Durations and sizes as people write them.
@NullMarked
package io.floe.model.units;

import org.jspecify.annotations.NullMarked;
