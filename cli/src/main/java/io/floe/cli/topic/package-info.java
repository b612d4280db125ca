/// `floe topic`.
@NullMarked
package io.floe.cli.topic;

import org.jspecify.annotations.NullMarked;
