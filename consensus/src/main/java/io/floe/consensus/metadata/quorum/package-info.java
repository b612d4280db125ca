/// The pure cores of a node's part in the metadata quorum: joining, proposals and membership.
@NullMarked
package io.floe.consensus.metadata.quorum;

import org.jspecify.annotations.NullMarked;
