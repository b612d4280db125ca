/// The maintenance thread, which allocates, caches and recycles segment files.
@NullMarked
package io.floe.storage.files;

import org.jspecify.annotations.NullMarked;
