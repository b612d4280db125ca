/// A node's HTTP listener.
@NullMarked
package io.floe.http;

import org.jspecify.annotations.NullMarked;
