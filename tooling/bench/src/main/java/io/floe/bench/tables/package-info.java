/// The records of `floe bench tables`, and their converter for Kafka Connect.
@NullMarked
package io.floe.bench.tables;

import org.jspecify.annotations.NullMarked;
