/// `floe transaction`.
@NullMarked
package io.floe.cli.transaction;

import org.jspecify.annotations.NullMarked;
