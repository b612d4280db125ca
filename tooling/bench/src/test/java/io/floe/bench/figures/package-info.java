@NullMarked
package io.floe.bench.figures;

import org.jspecify.annotations.NullMarked;
