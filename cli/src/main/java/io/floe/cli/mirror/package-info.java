/// `floe mirror`.
@NullMarked
package io.floe.cli.mirror;

import org.jspecify.annotations.NullMarked;
