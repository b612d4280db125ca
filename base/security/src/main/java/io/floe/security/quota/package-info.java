/// The token buckets of a node.
@NullMarked
package io.floe.security.quota;

import org.jspecify.annotations.NullMarked;
