/// The log of a node's process: its format, rate limit, levels and recent lines.
@NullMarked
package io.floe.cli.logging;

import org.jspecify.annotations.NullMarked;
