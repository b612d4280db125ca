/// The audit log.
@NullMarked
package io.floe.security.audit;

import org.jspecify.annotations.NullMarked;
