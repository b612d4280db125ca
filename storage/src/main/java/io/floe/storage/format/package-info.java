/// The bytes on disk: file names, descriptors, footers, indexes and the tail journal.
@NullMarked
package io.floe.storage.format;

import org.jspecify.annotations.NullMarked;
