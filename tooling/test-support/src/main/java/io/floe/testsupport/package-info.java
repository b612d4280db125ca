/// What the tests of all modules may use.
@NullMarked
package io.floe.testsupport;

import org.jspecify.annotations.NullMarked;
