/// TLS contexts that follow their files.
@NullMarked
package io.floe.security.tls;

import org.jspecify.annotations.NullMarked;
