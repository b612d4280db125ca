/// Authentication, authorization, quotas and auditing, as listeners use them.
@NullMarked
package io.floe.api.security;

import org.jspecify.annotations.NullMarked;
