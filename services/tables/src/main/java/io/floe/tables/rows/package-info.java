/// Converts records to the rows of a table.
@NullMarked
package io.floe.tables.rows;

import org.jspecify.annotations.NullMarked;
