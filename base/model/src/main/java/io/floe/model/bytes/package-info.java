/// The reader and writer of the binary formats of the metadata and its Raft log.
@NullMarked
package io.floe.model.bytes;

import org.jspecify.annotations.NullMarked;
