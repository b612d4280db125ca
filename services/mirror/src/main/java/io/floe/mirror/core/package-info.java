/// A mirror's decisions, free of threads, clocks and I/O. The node and the simulator both run them.
@NullMarked
package io.floe.mirror.core;

import org.jspecify.annotations.NullMarked;
