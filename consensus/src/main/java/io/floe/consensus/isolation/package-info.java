/// What `read_committed` needs to know of a partition: the last stable offset, and the aborted
/// transactions that overlap a read.
@NullMarked
package io.floe.consensus.isolation;

import org.jspecify.annotations.NullMarked;
