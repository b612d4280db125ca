/// `floe start`.
@NullMarked
package io.floe.cli.start;

import org.jspecify.annotations.NullMarked;
