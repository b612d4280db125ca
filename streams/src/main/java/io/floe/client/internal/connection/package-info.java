/// TCP connections to the nodes of a cluster. Not part of the offered API.
@NullMarked
package io.floe.client.internal.connection;

import org.jspecify.annotations.NullMarked;
