/// The built-in Iceberg REST catalog.
@NullMarked
package io.floe.http.iceberg;

import org.jspecify.annotations.NullMarked;
