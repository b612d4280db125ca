/// Access to a cluster's log, inside a node's process or over TCP.
@NullMarked
package io.floe.client.internal.connection;

import org.jspecify.annotations.NullMarked;
