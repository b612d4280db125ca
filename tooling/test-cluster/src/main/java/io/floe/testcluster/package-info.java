/// Whole nodes in the JVM of a test.
@NullMarked
package io.floe.testcluster;

import org.jspecify.annotations.NullMarked;
