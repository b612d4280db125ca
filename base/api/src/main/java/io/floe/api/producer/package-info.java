/// The transactional producer with which a node copies records exactly once.
@NullMarked
package io.floe.api.producer;

import org.jspecify.annotations.NullMarked;
