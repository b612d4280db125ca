/// Checks today's code against recordings of each release. See `docs/internals/compatibility.md`.
@NullMarked
package io.floe.compatibility;

import org.jspecify.annotations.NullMarked;
