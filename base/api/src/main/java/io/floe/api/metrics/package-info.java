/// The catalogue of metrics, and how the parts of a node report them.
@NullMarked
package io.floe.api.metrics;

import org.jspecify.annotations.NullMarked;
