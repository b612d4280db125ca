/// `floe group`.
@NullMarked
package io.floe.cli.group;

import org.jspecify.annotations.NullMarked;
