/// The section `floe.security`, and the security of each listener.
@NullMarked
package io.floe.security.settings;

import org.jspecify.annotations.NullMarked;
