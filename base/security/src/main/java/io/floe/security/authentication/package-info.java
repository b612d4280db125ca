/// Verifies passwords, tokens and client certificates.
@NullMarked
package io.floe.security.authentication;

import org.jspecify.annotations.NullMarked;
