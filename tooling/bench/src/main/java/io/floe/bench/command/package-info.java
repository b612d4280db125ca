/// The command line of `floe bench`.
@NullMarked
package io.floe.bench.command;

import org.jspecify.annotations.NullMarked;
