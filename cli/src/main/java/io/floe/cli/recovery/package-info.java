/// `floe metadata backup` and `floe cluster recover`.
@NullMarked
package io.floe.cli.recovery;

import org.jspecify.annotations.NullMarked;
