@NullMarked
package io.floe.consensus.metadata.quorum;

import org.jspecify.annotations.NullMarked;
