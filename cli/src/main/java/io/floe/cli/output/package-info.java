/// What a command prints, and how it fails and exits.
@NullMarked
package io.floe.cli.output;

import org.jspecify.annotations.NullMarked;
