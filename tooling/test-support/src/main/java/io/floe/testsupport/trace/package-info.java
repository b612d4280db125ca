/// Writes the Raft traces that tests check against the TLA+ specification.
@NullMarked
package io.floe.testsupport.trace;

import org.jspecify.annotations.NullMarked;
