/// Reads segments from the tail cache and from their files.
@NullMarked
package io.floe.storage.read;

import org.jspecify.annotations.NullMarked;
