/// The listener for the native protocol.
@NullMarked
package io.floe.server.listener;

import org.jspecify.annotations.NullMarked;
