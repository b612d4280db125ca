/// The handle of a node. Its name is part of the offered API.
@NullMarked
package io.floe.actors.log;

import org.jspecify.annotations.NullMarked;
