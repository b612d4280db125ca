/// The metadata of Iceberg tables.
@NullMarked
package io.floe.model.table;

import org.jspecify.annotations.NullMarked;
