/// A whole node inside of an application.
@NullMarked
package io.floe.client.embedded;

import org.jspecify.annotations.NullMarked;
