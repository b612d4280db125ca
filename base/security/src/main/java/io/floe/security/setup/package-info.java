/// Creates the certificates, keys and settings of a secured cluster.
@NullMarked
package io.floe.security.setup;

import org.jspecify.annotations.NullMarked;
