/// Fixtures for tests of the native protocol, on both of its sides.
@NullMarked
package io.floe.testsupport.wire;

import org.jspecify.annotations.NullMarked;
