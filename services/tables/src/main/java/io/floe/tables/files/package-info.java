/// A table's files in an object store.
@NullMarked
package io.floe.tables.files;

import org.jspecify.annotations.NullMarked;
