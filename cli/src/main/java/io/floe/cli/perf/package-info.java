/// `floe perf`: measures a running cluster.
@NullMarked
package io.floe.cli.perf;

import org.jspecify.annotations.NullMarked;
