/// Mirrors, which copy the topics of another cluster at their offsets.
@NullMarked
package io.floe.api.mirror;

import org.jspecify.annotations.NullMarked;
