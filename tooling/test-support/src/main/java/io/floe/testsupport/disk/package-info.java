/// Disks that fail, stall and lose power on demand, for tests of everything that stores data.
@NullMarked
package io.floe.testsupport.disk;

import org.jspecify.annotations.NullMarked;
