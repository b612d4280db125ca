/// Floe's and Kafka's log cleaners as contenders, and the data that they clean.
@NullMarked
package io.floe.bench.compaction;

import org.jspecify.annotations.NullMarked;
