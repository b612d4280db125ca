/// Measures consumer lag: what a coordinator asks the leaders of partitions, and how they answer.
@NullMarked
package io.floe.gateway.lag;

import org.jspecify.annotations.NullMarked;
