/// `floe tiering`: the state of the object store, its verification, and pins.
@NullMarked
package io.floe.cli.tiering;

import org.jspecify.annotations.NullMarked;
