@NullMarked
package io.floe.bench.disk;

import org.jspecify.annotations.NullMarked;
