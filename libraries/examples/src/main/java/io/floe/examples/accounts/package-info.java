/// Event-sourced accounts on Cluster Sharding, with a projection. Their journal is a Floe cluster.
@NullMarked
package io.floe.examples.accounts;

import org.jspecify.annotations.NullMarked;
