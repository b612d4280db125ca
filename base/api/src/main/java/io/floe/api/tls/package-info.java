/// TLS from PEM files, for nodes and for clients.
@NullMarked
package io.floe.api.tls;

import org.jspecify.annotations.NullMarked;
