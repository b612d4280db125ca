/// The node API with a check before every operation, and an audit event after every change.
@NullMarked
package io.floe.security.guard;

import org.jspecify.annotations.NullMarked;
