/// Generates the files of the archive that describe it. `scripts/dist.sh` assembles the rest.
@NullMarked
package io.floe.distribution;

import org.jspecify.annotations.NullMarked;
