/// What the gateway provides to the module that assembles a node.
@NullMarked
package io.floe.api.spi;

import org.jspecify.annotations.NullMarked;
