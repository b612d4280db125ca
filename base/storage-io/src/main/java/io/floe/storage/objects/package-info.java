/// Stores of immutable objects, and the one that is a directory.
@NullMarked
package io.floe.storage.objects;

import org.jspecify.annotations.NullMarked;
