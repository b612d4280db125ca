/// A node for the tests of applications.
@NullMarked
package io.floe.client.testkit;

import org.jspecify.annotations.NullMarked;
