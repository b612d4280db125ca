/// `floe table`.
@NullMarked
package io.floe.cli.table;

import org.jspecify.annotations.NullMarked;
