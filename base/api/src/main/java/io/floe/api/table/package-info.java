/// Topics as Iceberg tables.
@NullMarked
package io.floe.api.table;

import org.jspecify.annotations.NullMarked;
