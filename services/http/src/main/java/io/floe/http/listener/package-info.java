/// HTTP on a socket: connections, limits, and the checks that keep other web sites out. Only this
/// package uses Jetty.
@NullMarked
package io.floe.http.listener;

import org.jspecify.annotations.NullMarked;
