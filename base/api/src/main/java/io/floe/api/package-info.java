/// What listeners and in-process clients may call on a node.
@NullMarked
package io.floe.api;

import org.jspecify.annotations.NullMarked;
