/// Options and value parsers that several commands share.
@NullMarked
package io.floe.cli.options;

import org.jspecify.annotations.NullMarked;
