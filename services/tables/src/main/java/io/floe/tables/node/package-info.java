/// Runs the tables of a node, and serves their operations.
@NullMarked
package io.floe.tables.node;

import org.jspecify.annotations.NullMarked;
