/// What a table needs from its cluster. Nothing here loads Iceberg.
@NullMarked
package io.floe.tables.host;

import org.jspecify.annotations.NullMarked;
