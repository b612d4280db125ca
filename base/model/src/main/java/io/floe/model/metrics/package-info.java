/// Measurements that every module may keep, without a metrics library.
@NullMarked
package io.floe.model.metrics;

import org.jspecify.annotations.NullMarked;
