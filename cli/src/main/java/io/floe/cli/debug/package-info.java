/// `floe debug`: the debug bundle, and log levels.
@NullMarked
package io.floe.cli.debug;

import org.jspecify.annotations.NullMarked;
