/// What `floe doctor` reports about the security of a node.
@NullMarked
package io.floe.security.health;

import org.jspecify.annotations.NullMarked;
