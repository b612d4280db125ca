/// The metrics and findings of tables. Every node loads this package, so it must not use Iceberg.
@NullMarked
package io.floe.tables.health;

import org.jspecify.annotations.NullMarked;
