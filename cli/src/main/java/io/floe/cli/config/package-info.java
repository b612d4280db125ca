/// The configuration of a node: its sources, their validation, and `floe config`.
@NullMarked
package io.floe.cli.config;

import org.jspecify.annotations.NullMarked;
