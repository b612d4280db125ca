/// `floe schedule`.
@NullMarked
package io.floe.cli.schedule;

import org.jspecify.annotations.NullMarked;
