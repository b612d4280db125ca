/// TLS and login limits for listeners that serve each connection on its own thread.
@NullMarked
package io.floe.security.listener;

import org.jspecify.annotations.NullMarked;
