/// Puts a node's security services together.
@NullMarked
package io.floe.security;

import org.jspecify.annotations.NullMarked;
