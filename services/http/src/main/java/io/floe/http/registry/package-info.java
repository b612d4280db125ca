/// The schema registry: Confluent's REST API under `/registry`, and Floe's own routes about it.
@NullMarked
package io.floe.http.registry;

import org.jspecify.annotations.NullMarked;
