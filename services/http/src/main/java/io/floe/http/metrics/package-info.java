/// `/metrics`: a node's metrics in the formats of Prometheus, with a bounded number of series.
@NullMarked
package io.floe.http.metrics;

import org.jspecify.annotations.NullMarked;
