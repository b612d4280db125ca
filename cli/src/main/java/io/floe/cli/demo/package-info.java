/// `floe demo`.
@NullMarked
package io.floe.cli.demo;

import org.jspecify.annotations.NullMarked;
