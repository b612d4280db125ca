/// The catalogs that hold a table's current metadata.
@NullMarked
package io.floe.tables.catalog;

import org.jspecify.annotations.NullMarked;
