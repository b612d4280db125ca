/// Reads by key and versions: what clients and nodes both know.
@NullMarked
package io.floe.model.keys;

import org.jspecify.annotations.NullMarked;
