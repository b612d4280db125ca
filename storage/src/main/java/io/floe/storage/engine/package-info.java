/// Opens a store and assembles it from the other storage packages.
@NullMarked
package io.floe.storage.engine;

import org.jspecify.annotations.NullMarked;
