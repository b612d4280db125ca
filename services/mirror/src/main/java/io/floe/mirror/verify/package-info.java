/// Compares a copy with its source. Both are decoded by Kafka's client, so that no mistake of the
/// conversion can hide itself.
@NullMarked
package io.floe.mirror.verify;

import org.jspecify.annotations.NullMarked;
