/// The implementation of the admin operations.
@NullMarked
package io.floe.actors.admin;

import org.jspecify.annotations.NullMarked;
