/// `floe inspect`, which reads the files of a node.
@NullMarked
package io.floe.cli.inspect;

import org.jspecify.annotations.NullMarked;
