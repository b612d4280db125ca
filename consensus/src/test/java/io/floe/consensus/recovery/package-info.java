@NullMarked
package io.floe.consensus.recovery;

import org.jspecify.annotations.NullMarked;
