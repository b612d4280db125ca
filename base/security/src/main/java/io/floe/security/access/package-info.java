/// Decides what callers may do.
@NullMarked
package io.floe.security.access;

import org.jspecify.annotations.NullMarked;
