/// The remote client of the `floe` command, over the Kafka protocol.
@NullMarked
package io.floe.adminclient;

import org.jspecify.annotations.NullMarked;
