/// The background work of a node.
@NullMarked
package io.floe.api.jobs;

import org.jspecify.annotations.NullMarked;
