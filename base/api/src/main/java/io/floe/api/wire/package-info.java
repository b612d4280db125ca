/// The codec of the native protocol.
@NullMarked
package io.floe.api.wire;

import org.jspecify.annotations.NullMarked;
