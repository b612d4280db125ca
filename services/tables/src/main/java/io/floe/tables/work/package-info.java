/// The sequential procedures that write, maintain and verify a table.
@NullMarked
package io.floe.tables.work;

import org.jspecify.annotations.NullMarked;
