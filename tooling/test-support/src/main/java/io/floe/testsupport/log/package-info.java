/// A node in memory, for tests of what uses the node API.
@NullMarked
package io.floe.testsupport.log;

import org.jspecify.annotations.NullMarked;
