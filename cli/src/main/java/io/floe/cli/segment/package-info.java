/// `floe segment`.
@NullMarked
package io.floe.cli.segment;

import org.jspecify.annotations.NullMarked;
