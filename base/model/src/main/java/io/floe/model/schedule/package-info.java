/// The headers of scheduled records.
@NullMarked
package io.floe.model.schedule;

import org.jspecify.annotations.NullMarked;
